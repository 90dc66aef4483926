using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

/// <summary>The dialogs for nodes, groups and timing.</summary>
public sealed class ClusterDialogTests : DialogCircuit
{
    [Theory]
    [InlineData("1", QuorumPolicy.Majority)]
    [InlineData("0", QuorumPolicy.TwoNode)]
    public void A_third_voter_turns_two_node_quorum_into_a_majority(string votes, QuorumPolicy policy)
    {
        Store(Start with { Nodes = [.. Start.Nodes.Take(2)], Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } });
        Open<AddNode>(p => p.Add(b => b.Page, Page.Instance));
        Answer("name", "third");
        AssertCalm();
        Answer("addresses/eth0", "192.168.2.250");
        Assert.Equal(["addresses/eth0"], Invalid);
        Answer("addresses/eth0", "192.168.2.9");
        Answer("votes", votes);
        var applied = Apply();
        Assert.Equal("third", applied.Nodes[2].Name);
        Assert.Equal(policy, applied.Quorum.Policy);
    }

    [Fact]
    public void An_edited_node_stays_in_the_standby_that_somebody_set_meanwhile()
    {
        Edit(TopologyPart.Node("lvs-master"));
        Store(Start with { Nodes = [Start.Nodes[0] with { Standby = true }, .. Start.Nodes.Skip(1)] });
        Answer("roles", "Both");
        Assert.True(Apply().Nodes[0] is { Standby: true, Priority: 200, Roles: [NodeRole.RealServer, NodeRole.Director] });
    }

    [Fact]
    public void A_group_gets_another_preferred_node_and_its_own_failback()
    {
        Edit(TopologyPart.Group("lvs"));
        Answer("preferences", "lvs-backup");
        Answer("failback/mode", "on");
        var group = Apply().Groups[0];
        Assert.Equal([new("lvs-master", 0), new NodePreference("lvs-backup", 100)], group.Preferences);
        Assert.Equal(FailbackMode.On, group.Failback!.Mode);
    }

    [Theory]
    [InlineData("fast", 1_000)]
    [InlineData("patient", 10_000)]
    public void A_timing_is_one_choice_and_raises_no_warning(string preset, int deadtimeMs)
    {
        Open<EditTiming>();
        Answer("preset", preset);
        var applied = Apply();
        Assert.Equal(deadtimeMs, applied.Timing.DeadtimeMs);
        Assert.DoesNotContain(TopologyRules.Check(applied), problem => problem.Pointer.StartsWith("/timing", StringComparison.Ordinal));
    }

    [Fact]
    public void A_preset_keeps_the_hold()
    {
        Open<EditTiming>();
        Answer("timing/holdMs", "0");
        Answer("preset", "fast");
        AssertApplies(Start with { Timing = new Timing { KeepaliveMs = 200, WarntimeMs = 600, DeadtimeMs = 1_000, HoldMs = 0 } });
    }

    [Fact]
    public void A_mistyped_time_can_be_corrected_and_the_others_follow_it()
    {
        Open<EditTiming>();
        Answer("timing/deadtimeMs", "slow");
        Assert.Equal(["timing/deadtimeMs"], Invalid);
        Answer("timing/deadtimeMs", "30");
        Answer("failback/mode", "after");
        Answer("failback/afterMs", "90");
        AssertApplies(Start with
        {
            Timing = new Timing { DeadtimeMs = 30_000, InitdeadMs = 30_000 },
            Failback = new Failback { Mode = FailbackMode.After, AfterMs = 90_000 },
        });
    }
}
