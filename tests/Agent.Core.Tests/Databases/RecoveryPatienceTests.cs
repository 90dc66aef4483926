using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Tests.Databases;

public sealed class RecoveryPatienceTests
{
    private static readonly string[] Nodes = ["primary", "standby", "recovering"];

    [Theory]
    [InlineData("standby", CopyAction.Promote, "s---", true)]
    [InlineData("primary", CopyAction.Demote, "----", true)]
    [InlineData("primary", CopyAction.Start, "s---", true)]
    [InlineData("primary", CopyAction.Start, "----", false)]
    [InlineData("standby", CopyAction.Start, "s---", false)]
    [InlineData("recovering", CopyAction.Start, "s---", false)]
    public void A_long_start_gives_way_only_to_a_change_of_the_primary(string node, CopyAction wants, string traits, bool expected)
    {
        var table = new AttributeTable(
            [.. Nodes.Select(member => new AttributeMember(member, 1, 1, 1, 0, Refused: false))],
            [
                new(PrimaryRecord.KeyOf("db"), $"primary 2 1 {traits} 0 0 1/64"),
                new CopyState(CopyRole.Secondary, Wants: wants).ToValue("db", node),
            ]);

        Assert.Equal(expected, RecoveryPatience.HoldsUpFailover(table, new OcfResource { Name = "db", Type = "pgsqlms" }, "recovering"));
    }
}
