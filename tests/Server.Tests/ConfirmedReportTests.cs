using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Server.Tests;

/// <summary>In a large fleet an agent at peace only confirms its last report.</summary>
[Collection(PortalCollection.Name)]
public sealed class ConfirmedReportTests(PortalFixture portal)
{
    private readonly string _name = Samples.Name();

    [Fact]
    public async Task A_fault_that_is_only_confirmed_opens_its_alert_while_somebody_watches()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var (head, time) = (portal.Live.Find(_name)!.Head, new FakeTimeProvider(Pictures.Now));
        using var live = new LiveClusters(time, new(Control: null));
        live.Put(head, ["lb1"]);
        var cluster = live.Find(head.Id)!;
        cluster.Connected("lb1", () => true);
        cluster.Reported(Pictures.Report(head.Topology, "lb1", "lb1") with { Groups = [], Membership = new() }, time.GetUtcNow());
        using var leaving = new CancellationTokenSource();
        var watching = cluster.Snapshots.Watch().Next.CountAsync(leaving.Token).AsTask();
        Assert.True(cluster.IsWatched);

        var timers = new TimedAlerts(silenceSeconds: 45, holdSeconds: 15);
        for (var second = 0; second < 15; second++)
        {
            Assert.Empty(timers.Look(cluster, time.GetUtcNow()));
            time.Advance(TimeSpan.FromSeconds(1));
            cluster.Confirmed("lb1", time.GetUtcNow());
        }

        Assert.Contains(timers.Look(cluster, time.GetUtcNow()), change => change is { Alert.Kind: "group-down", Open: true });
        await leaving.CancelAsync();
        await ((Task)watching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task A_drain_does_not_end_on_counters_from_before_it()
    {
        var topology = Samples.Topology(_name);
        await portal.CreateAsync(topology);
        await using var agent = await TestAgent.ConnectAsync(portal, _name, "lb1");
        await agent.ReportAsync(Pictures.Report(topology, "lb1", "lb1"));
        await agent.Hub.InvokeAsync(nameof(IAgentHub.Alive));
        await portal.UntilAsync(_name, s => s.Nodes[0].CountersAt is not null);

        var drain = await portal.ActAsync(_name, OperationKind.Drain, new { service = "http", realServer = "192.0.2.21:80" });
        var status = await portal.UntilAsync(_name, s => s.Operations.Any(o => o.EndedAt is not null || o.Steps.Any(IsWaiting)));
        Assert.Equal(OperationState.Running, Assert.Single(status.Operations).State);

        var applied = Pictures.Report(topology, "lb1", "lb1", revision: 2, sequence: 2);
        await agent.ReportAsync(applied.Serving().Directing(status.Topology.VirtualServices[0]));
        Assert.Equal(OperationState.Done, (await portal.EndedAsync(_name, drain)).State);

        static bool IsWaiting(OperationStep step) => step.Detail == "waits for lb1";
    }
}
