using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>A pause of the network that lasts long enough for an alert, while the portal still hears every node.</summary>
[Trait("Suite", "extended")]
public sealed class PauseMessageTests(PagingPortal paging) : IClassFixture<PagingPortal>
{
    [Fact]
    public async Task A_long_pause_is_one_alert_whose_end_says_that_nothing_moved()
    {
        await using var receiver = await Receiver.StartAsync();
        var topology = Samples.Topology(Samples.Name()) with { Alerts = new() { Webhooks = [receiver.Url] } };
        await paging.Portal.CreateAsync(topology);
        await using var agent = await TestAgent.ConnectAsync(paging.Portal, topology.Name, "lb1");
        await agent.HelloAsync();
        var healthy = Pictures.Healthy(topology, "lb1").With("lb1", report => report.Serving());
        await using var cluster = new PlayedStatus(paging.Portal, healthy);
        await agent.EventsAsync(Now(1, EventKind.GroupStarted, ("group", "vip")), Now(2, EventKind.LeaseLost, ("groups", "vip")));

        var paused = Paused(healthy);
        Assert.DoesNotContain(ClusterView.Of(paused).Problems, one => one.Code is ProblemCode.ServerDown or ProblemCode.ServersUnreachable);
        cluster.Show(paused);
        await agent.EventsAsync(Now(3, EventKind.PoolLow, ("service", "web"), ("up", "0"), ("minimum", "1")));
        await receiver.ToldAsync("up to 44 s more");
        Assert.Equal([ProblemCode.GroupDown, ProblemCode.NoQuorum], receiver.Alerts.Select(alert => (string?)alert["kind"]));

        cluster.Show(healthy);
        await agent.EventsAsync(Now(4, EventKind.LeaseGained), Now(5, EventKind.PoolRestored, ("service", "web")));
        await agent.EventsAsync(Now(6, EventKind.NetworkPaused, ("durationMs", "27000"), ("groups", "")));
        await receiver.ToldAsync("[resolved]");
        Assert.True((receiver.Requests.Count, receiver.Lines.Count) == (2, 4), string.Join('\n', receiver.Lines));
        var end = receiver.Requests.Last().Body;
        Assert.Contains("Cause: The network paused for 27 s. Nothing moved.", (string?)end["text"], StringComparison.Ordinal);
        Assert.DoesNotContain("keep running", end.ToJsonString(), StringComparison.Ordinal);
    }

    private static NodeEvent Now(long sequence, string kind, params (string, string)[] data) =>
        TestAgent.Event(sequence, kind, Microseconds.Since1970(DateTimeOffset.UtcNow), data);

    /// <summary>Each node hears only itself, and lb1 holds the group.</summary>
    private static ClusterStatus Paused(ClusterStatus healthy)
    {
        var service = healthy.Topology.VirtualServices[0];
        var held = new GroupReport { Group = "vip", State = GroupState.Starting, HoldRemainingMs = 44_000 };
        var isolated = healthy.Nodes.Aggregate(healthy, (status, node) => status.With(node.Name, report => report with
        {
            Membership = report.Membership with { Partition = [node.Name], Votes = 1, Quorate = false },
            Peers = [.. report.Peers.Select(peer => peer with { Up = false })],
            Addresses = [],
        }));
        return isolated.With("lb1", report => report.Directing(service, "192.0.2.21:80") with { Groups = [held] })
            .With("lb2", report => report.Directing(service, "192.0.2.22:80"));
    }
}
