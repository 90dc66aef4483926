using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>An upgrade and an adoption restart the agent in place too.</summary>
[Trait("Suite", "extended")]
public sealed class RealRestartTests(ITestOutputHelper output)
{
    [RootFact]
    public Task The_time_since_a_restart_in_place_is_no_downtime() => RealCluster.TellAsync(output, async cluster =>
    {
        await using var receiver = await Receiver.StartAsync();
        (await cluster.PutAsync(cluster.Topology with { Alerts = new() { Webhooks = [receiver.Url] } })).Dispose();
        await cluster.WholeAsync();

        var firstRestart = await RestartAsync(cluster, host: 1);
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "b" });
        var secondRestart = await RestartAsync(cluster, host: 2);
        cluster.KillAgent(2);

        await AssertDownOnlyAfterAsync(cluster, receiver, firstRestart, OrderCause.Move);
        await AssertDownOnlyAfterAsync(cluster, receiver, secondRestart, OrderCause.NodeLost);
    });

    /// <summary>Returns a moment after the restart, since which the node has served for longer than a lease.</summary>
    private static async Task<DateTimeOffset> RestartAsync(RealCluster cluster, int host)
    {
        cluster.Agents.Order(host, "restart");
        cluster.Agents.WaitForStarts(host, 3);
        var restarted = DateTimeOffset.UtcNow;
        var leaseLater = restarted.AddMilliseconds(cluster.Topology.Timing.DeadtimeMs);
        await cluster.UntilAsync(status => status.Nodes.All(node => node.ReportedAt > leaseLater), "all nodes keep reporting");
        await cluster.WholeAsync();
        return restarted;
    }

    private static async Task AssertDownOnlyAfterAsync(RealCluster cluster, Receiver receiver, DateTimeOffset restarted, string cause)
    {
        var status = await cluster.UntilAsync(now => now.Failovers.Any(IsTheMove), "the VIP has moved");
        var story = status.Failovers.First(IsTheMove);
        var sinceRestartMs = (TakenOverAt(story) - restarted).TotalMilliseconds;
        Assert.InRange(Assert.NotNull(story.DowntimeMs), 0, sinceRestartMs);

        await Wait.UntilAsync(() => receiver.Alerts.Any(IsItsAlert));
        Assert.InRange((long)receiver.Alerts.First(IsItsAlert)["downtimeMs"]!, 0, sinceRestartMs);

        var page = await cluster.Api.GetFromJsonAsync<IncidentPage>("clusters/real/incidents?subject=vip");
        Assert.True(Assert.Single(page!.Incidents, one => one.FailoverId == story.Id).StartedAt > restarted);

        bool IsTheMove(FailoverStory one) => one is { Group: "vip", Finished: true } && one.Cause == cause && TakenOverAt(one) > restarted;

        bool IsItsAlert(JsonNode alert) => alert.ToJsonString().Contains($"/failover/{story.Id}\"", StringComparison.Ordinal);
    }

    private static DateTimeOffset TakenOverAt(FailoverStory story) => story.Phases.Single(phase => phase.Phase == "take-over").Event.At;
}
