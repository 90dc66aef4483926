using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>Real agents beside real keepalived, judged by a client.</summary>
public sealed class CutOverTests(ITestOutputHelper output) : IDisposable
{
    private KeepalivedPair? _pair;

    [RootFact]
    [Trait("Suite", "extended")] // an agent that compiles itself can stall for longer than a ping
    public async Task Agents_observe_keepalived_take_over_without_losing_a_packet_and_hand_back()
    {
        var pair = _pair = new KeepalivedPair();
        pair.StartKeepalived();
        using var traffic = new ClientTraffic(pair.Network, KeepalivedPair.Client);
        var before = pair.Kernels();
        await pair.StartAgentsAsync();
        var (a, b) = await pair.InspectAsync();
        Assert.Equal((true, "keepalived", "web"), (a.Observing, Assert.Single(a.Predecessors), Assert.Single(a.Groups)));
        Assert.Equal((true, 0), (b.Observing, b.Groups.Count));
        Assert.Contains("keepalived runs", Assert.Throws<AgentException>(() => pair.Order(2, "online")).Message, StringComparison.Ordinal);
        Assert.Equal(before, pair.Kernels());

        await pair.TakeOver.RunAsync();
        traffic.AssertNothingLost();
        Assert.Empty(pair.Keepaliveds(1).Concat(pair.Keepaliveds(2)));
        Assert.Contains("set, gate open", pair.Order(1, "status"), StringComparison.Ordinal);
        Assert.False(pair.HasVip(2));
        Wait.Until(() => !pair.Order(2, "status").Contains("standby", StringComparison.Ordinal), () => "b stays on standby");

        await new HandBack(pair.Topology, pair.Nodes).RunAsync();
        (a, b) = await pair.InspectAsync();
        Assert.Equal(("keepalived", "keepalived"), (Assert.Single(a.Predecessors), Assert.Single(b.Predecessors)));
        pair.StopAgents();
        traffic.AssertConnected();
        Assert.DoesNotContain("dynamic", pair.Run(1, "ip -4 address"), StringComparison.Ordinal);
        Assert.Empty(pair.Run(1, "nft list ruleset") + pair.Run(2, "nft list ruleset") + pair.Journal);
        Assert.False(pair.HasVip(2));
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public async Task A_take_over_is_refused_for_a_duplicate_and_handed_back_when_heartbeats_do_not_pass()
    {
        var pair = _pair = new KeepalivedPair(initdeadMs: 8_000);
        pair.StartKeepalived();
        await pair.StartAgentsAsync();
        var original = pair.Keepaliveds(1);
        pair.Run(2, $"ip address add {AgentCluster.Vip}/24 dev eth0");
        var refused = await Assert.ThrowsAsync<CutOverException>(pair.TakeOver.RunAsync);
        Assert.Contains("b: The group web runs only in part, without service", refused.Message, StringComparison.Ordinal);
        Assert.Equal(original, pair.Keepaliveds(1));
        pair.Run(2, $"ip address del {AgentCluster.Vip}/24 dev eth0");

        using var traffic = new ClientTraffic(pair.Network, KeepalivedPair.Client);
        pair.Network.Detach(2, network: 1);
        var failed = await Assert.ThrowsAsync<CutOverException>(pair.TakeOver.RunAsync);
        Assert.True(failed.HandedBack, failed.Message);
        Assert.Contains("a exchanges no heartbeats with b", failed.Message, StringComparison.Ordinal);
        var (a, b) = await pair.InspectAsync();
        Assert.Equal(("keepalived", "keepalived"), (Assert.Single(a.Predecessors), Assert.Single(b.Predecessors)));
        traffic.AssertConnected();
        Assert.Equal((false, ""), (pair.HasVip(2), pair.Journal));
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public async Task New_nodes_on_standby_change_nothing_and_adopt_what_runs_when_the_standby_ends()
    {
        var pair = _pair = new KeepalivedPair();
        pair.Run(1, $"ip address add {AgentCluster.Vip}/32 dev eth0; ip address add 10.88.0.51/24 dev eth0");
        using var traffic = new ClientTraffic(pair.Network, KeepalivedPair.Client);
        var before = pair.Kernels();
        await pair.StartAgentsAsync(topology => WithStandby(topology, standby: true));
        var status = pair.Order(1, "status");
        Assert.Contains("10.88.0.50/32 is set on eth0, and the topology has /24", status, StringComparison.Ordinal);
        Assert.Contains("10.88.0.51 on eth0 is not in the topology", status, StringComparison.Ordinal);
        pair.StopAgents();
        Assert.Equal((before, ""), (pair.Kernels(), pair.Journal));

        await pair.StartAgentsAsync(topology => WithStandby(topology, standby: false));
        Wait.Until(() => pair.Order(1, "status").Contains("web started", StringComparison.Ordinal), () =>
            "a has not adopted the group");
        traffic.AssertNothingLost();
        Assert.DoesNotContain("/32", pair.Run(1, "ip -4 address"), StringComparison.Ordinal);
        Assert.DoesNotContain("st", pair.Journal, StringComparison.Ordinal);

        pair.Order(1, "standby");
        Wait.Until(() => pair.HasVip(2) && pair.Journal.Contains("start", StringComparison.Ordinal), () => "the group does not move");
        Assert.False(pair.HasVip(1));

        // A node that has been online never observes again, even if an operator deletes state files.
        pair.StopAgents();
        File.Delete(Path.Combine(pair.StateOf(1), "core.json"));
        File.Delete(Path.Combine(pair.StateOf(1), "cut-over.json"));
        await pair.StartAgentsAsync(topology => WithStandby(topology, standby: true));
        Assert.False((await pair.InspectAsync()).A.Observing);
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public async Task A_manual_adopt_takes_what_runs_now_and_not_what_ran_before_the_step_retire()
    {
        var pair = _pair = new KeepalivedPair();
        pair.StartKeepalived();
        await pair.StartAgentsAsync();
        await pair.Nodes.RunAsync(CutOverStep.Prepare, ["a", "b"]);
        await pair.Nodes.RunAsync(CutOverStep.Retire, ["a", "b"]);
        pair.Run(1, $"ip address del {AgentCluster.Vip}/24 dev eth0; rm {pair.ServiceFile}");
        pair.Run(2, $"ip address add {AgentCluster.Vip}/24 dev eth0; touch {pair.ServiceFile}");

        var joined = await pair.Nodes.RunAsync(CutOverStep.Adopt, ["b"]);
        Assert.Equal("web", Assert.Single(joined["b"].Report!.PartialGroups.Concat(joined["b"].Report!.Groups)));
        Assert.Equal((true, ""), (pair.HasVip(2), pair.Journal));
    }

    public void Dispose()
    {
        output.WriteLine(_pair?.Logs() ?? "");
        _pair?.Dispose();
    }

    private static ClusterTopology WithStandby(ClusterTopology topology, bool standby) =>
        topology with { Nodes = [.. topology.Nodes.Select(node => node with { Standby = standby })] };
}
