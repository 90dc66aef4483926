using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Drills;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.WhatIf;

/// <summary>The agents' own decisions, played on from a picture.</summary>
public sealed class PredictionTests
{
    private static readonly ClusterTopology Three = new()
    {
        Name = "c",
        Nodes = [.. Enumerable.Range(1, 3).Select(i => new Node { Name = $"host{i}", Priority = 100 - i })],
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
        Groups = [new Group { Name = "vip", Resources = [new IpResource { Name = "address", Address = "192.0.2.100" }] }],
    };

    [Fact]
    public void The_owner_without_power_loses_the_group_to_the_next_and_says_how_long_it_takes()
    {
        var answer = Ask(Pictures.Healthy(Three, "host1"), new() { NodesLost = ["host1"] });
        var vip = Assert.Single(answer.Groups);
        Assert.Equal(("host1", "host2"), (vip.Before, vip.After));
        Assert.InRange(vip.GapMs!.Value, 500, 6_000); // around a deadtime of 2 s
        Assert.Equal(["host2", "host3"], Assert.Single(answer.Partitions).Members);
        Assert.Contains(answer.Timeline, e => e.Kind == EventKind.NodeDead && e.Data["peer"] == "host1");
    }

    [Fact]
    public void A_service_moves_after_its_node_is_fenced_and_waits_without_a_fence_device()
    {
        var unfenced = Three with { Groups = [new Group { Name = "db", Resources = [new SystemdResource { Name = "db", Unit = "db" }] }] };
        var fenced = unfenced with { FenceDevices = [new FenceDevice { Name = "pdu", Agent = "fence_apc", Nodes = ["host1"] }] };
        Assert.Null(Ask(Pictures.Healthy(unfenced, "host1"), new() { NodesLost = ["host1"] }).Groups[0].After);

        var answer = Ask(Pictures.Healthy(fenced, "host1"), new() { NodesLost = ["host1"] });
        Assert.Equal("host2", answer.Groups[0].After);
        Assert.Contains(answer.Timeline, e => e.Kind == EventKind.NodeFenced && e.Data["target"] == "host1");
        Assert.StartsWith("Fencing is assumed", Assert.Single(answer.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_whose_condition_fails_does_not_take_over()
    {
        var failing =
            new ConditionReport { Group = "vip", Name = "app", Kind = "script", State = ConditionState.Failing, RulesOut = true };
        var status = Pictures.Healthy(Three, "host1").With("host2", report => report with { Conditions = [failing] });
        Assert.Equal("host3", Assert.Single(Ask(status, new() { NodesLost = ["host1"] }).Groups).After);
    }

    [Fact]
    public void A_lost_ping_group_moves_the_group_and_must_be_declared()
    {
        var topology = Three with { PingGroups = [new PingGroup { Name = "gateway", Addresses = ["192.0.2.1"] }] };
        var question = new WhatIfQuestion { PingsLost = [new PingLoss("host1", "gateway")] };
        Assert.Equal("host2", Ask(Pictures.Healthy(topology, "host1"), question).Groups[0].After);
        Assert.Null(FaultNames.UnknownPing(question.PingsLost, topology, topology));
        Assert.NotNull(FaultNames.UnknownPing(question.PingsLost, topology, Three));
        Assert.NotNull(FaultNames.UnknownPing([new PingLoss("host9", "gateway")], topology, topology));
        Assert.NotNull(FaultNames.UnknownPing([null!], topology, topology));
    }

    /// <summary>The steps of the experiment in which links are cut one after the other, as the protocol's own scenario has them.</summary>
    [Fact]
    public void The_firewall_experiment_is_foreseen()
    {
        var topology = Three with { Failback = new Failback { Mode = FailbackMode.On } };
        var status = Pictures.Healthy(topology, "host1");
        var drill = DrillPresets.Of(status).Single(d => d.Name == "firewall");
        var outcomes = new Prediction(status, topology).Answer(drill.Steps);
        Assert.Equal(
            ["host1 host2 | host3 -> host1", "host2 host3 | host1 -> host2", "host1 | host2 | host3 -> ", "host1 host2 host3 -> host1"],
            outcomes.Select(o => $"{string.Join(" | ", o.Partitions.Select(p => string.Join(' ', p.Members)))} -> {o.Owners[0].Node}"));
        Assert.Equal([true, true, false, true], outcomes.Select(o => o.Partitions[0].Quorate));
    }

    [Fact]
    public void A_group_that_was_moved_by_hand_stays_where_it_is_until_something_happens()
    {
        var moved = Three with { Failback = new Failback { Mode = FailbackMode.On } };
        Assert.Equal("host3", Ask(Pictures.Healthy(moved, "host3"), new()).Groups[0].After);
        Assert.Equal("host1", Ask(Pictures.Healthy(moved, "host3"), new() { NodesLost = ["host3"] }).Groups[0].After);
    }

    [Fact]
    public void Another_topology_moves_the_group()
    {
        var draft = Three with { Groups = [Three.Groups[0] with { Preferences = [new NodePreference("host2", 10)], PreferredOnly = true }] };
        var status = Pictures.Healthy(Three, "host1");
        var vip = new Prediction(status, Three).Answer(new WhatIfQuestion(), draft).Groups[0];
        Assert.Equal(("host1", "host2"), (vip.Before, vip.After));
    }

    [Fact]
    public void Without_real_servers_the_fallback_stands_in()
    {
        var topology = Samples.Topology("c") with { VirtualServices = [Samples.Topology("c").VirtualServices[0] with { Fallback = new FallbackServer("192.0.2.99", 80) }] };
        var one = Ask(Pictures.Healthy(topology, "lb1"), new() { ServersLost = ["http/192.0.2.21:80"] });
        Assert.Equal(["192.0.2.22:80"], one.Services[0].Left);
        var all = Ask(Pictures.Healthy(topology, "lb1"), new() { ServersLost = ["http/192.0.2.21:80", "http/192.0.2.22:80"] });
        Assert.Equal((0, "192.0.2.99:80"), (all.Services[0].Left.Count, all.Services[0].Fallback));
    }

    private static WhatIfAnswer Ask(ClusterStatus status, WhatIfQuestion question) => new Prediction(status, status.Topology).Answer(question, draft: null);
}
