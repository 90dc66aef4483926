using System.Text;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public class CutTextTests
{
    [Theory]
    [InlineData("")]
    [InlineData("x")]
    public void A_problem_quotes_no_half_of_a_character(string start)
    {
        var text = start + string.Concat(Enumerable.Repeat("😀", 100));
        var ofShape = CanonicalJson.Parse($$"""{"name": "c", "nodes": "{{text}}"}""").Problems;
        var ofName = TopologyRules.CheckChange(new ClusterTopology { Name = text }, null);

        var quoting = ofShape.Concat(ofName).Where(problem => problem.Message.Contains('…', StringComparison.Ordinal)).ToList();
        Assert.Equal(2, quoting.Count);
        Assert.All(quoting, problem => Assert.DoesNotContain(Rune.ReplacementChar, problem.Message.EnumerateRunes()));
    }
}
