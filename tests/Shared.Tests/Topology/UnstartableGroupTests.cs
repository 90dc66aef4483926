using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public class UnstartableGroupTests
{
    /// <summary>Each group is its name (a capital for a clone), its nodes, and its constraints.</summary>
    [Theory]
    [InlineData("A 12, B 3 after A, c 123 after B", "Bc")]
    [InlineData("A 12, B 23 after A", "")]
    [InlineData("a 1, b 2 after a", "")]
    [InlineData("a 1, b 12 with a, c 23 with b", "c")]
    [InlineData("A 123, b 123 apart A", "b")]
    [InlineData("a 1, b 1 apart a", "b")]
    [InlineData("a 12, b 12 apart a, c 12 apart a apart b", "c")]
    [InlineData("a 12, b 12, c 12 apart a apart b", "")]
    [InlineData("a 12 apart b, b 12 apart a", "")]
    [InlineData("a 12, b 12 with a, c 12 with b apart a", "c")]
    [InlineData("a -", "a")]
    public void A_group_without_a_possible_node_is_a_warning(string groups, string expected)
    {
        var topology = new ClusterTopology
        {
            Name = "c",
            Nodes = [.. "123".Select(n => new Node { Name = $"n{n}" })],
            Paths = [new() { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth0" }],
            Groups = [.. groups.Split(", ").Select(group => Group(group.Split(' ')))],
        };
        var problems = TopologyRules.CheckChange(topology, stored: null);
        Assert.DoesNotContain(problems, problem => problem.Severity == "error");
        Assert.Equal(expected, string.Concat(problems.Where(p => p.Code == "never-starts").Select(p => p.Message[0])));
    }

    private static Group Group(string[] words) => new()
    {
        Name = words[0],
        Resources = [new SystemdResource { Name = words[0], Unit = words[0], OnEveryMember = char.IsUpper(words[0][0]) }],
        Preferences = [.. "123".Except(words[1]).Select(n => new NodePreference($"n{n}", -1))],
        Constraints = [.. words[2..].Chunk(2).Select(c => new GroupConstraint(Enum.Parse<ConstraintKind>(c[0], ignoreCase: true), c[1]))],
    };
}
