using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Tests.Control;

/// <summary>When the alert command runs. Each letter is a problem, and each step of a story is 5 s later.</summary>
public sealed class VerdictChangesTests
{
    [Theory]
    [InlineData("a a a - a a a -", "")]
    [InlineData("a ab ab ab ab ab - - - - -", "Worsened Recovered")]
    [InlineData("a a a a ab ab ab ab a a a a ab ab ab ab", "Worsened Worsened Improved Worsened")]
    [InlineData("a a a a - - a - - a", "Worsened")]
    [InlineData("a a a a b b b b", "Worsened Worsened")]
    [InlineData("a ab a ab a ab a ab a", "Worsened")]
    public void A_change_is_told_once_when_it_has_lasted(string story, string expected)
    {
        var changes = new VerdictChanges();
        List<string> told = [];
        List<VerdictChange> messages = [];
        foreach (var (step, letters) in story.Split(' ').Index())
        {
            List<string> present = [.. letters.Trim('-').Select(letter => $"{letter}")];
            var change = changes.Compare(told, present, new Instant(0) + TimeSpan.FromSeconds(5 * step));
            if (change == VerdictChange.None)
                continue;
            messages.Add(change);
            told = present;
            changes.Reset();
        }

        Assert.Equal(expected, string.Join(' ', messages));
    }

    [Fact]
    public void A_returning_node_learns_what_was_told_meanwhile()
    {
        var meanwhile = new AlertRecord(3, ["node-lost:a"]);

        Assert.Same(meanwhile, new AlertRecord(2, []).OrNewer(meanwhile));
        Assert.Same(meanwhile, new AlertRecord(3, []).OrNewer(meanwhile));
        Assert.Empty(new AlertRecord(4, []).OrNewer(meanwhile).Problems);
    }
}
