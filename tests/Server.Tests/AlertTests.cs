using System.Text.Json;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Server.Tests;

[Collection(PortalCollection.Name)]
public sealed class AlertTests(PortalFixture portal)
{
    [Fact]
    public async Task A_webhook_is_told_once_what_two_nodes_say()
    {
        var told = new TaskCompletionSource<JsonElement>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var receiver = await ReceiverAsync(alert =>
        {
            told.TrySetResult(alert);
            return Task.CompletedTask;
        });
        var topology = await ToldOfAsync(receiver);
        await using var lb2 = await TestAgent.ConnectAsync(portal, topology.Name, "lb2");
        await using var web1 = await TestAgent.ConnectAsync(portal, topology.Name, "web1");
        var low = TestAgent.Event(1, EventKind.PoolLow, 0, ("service", "http"), ("up", "1"), ("minimum", "2"));
        await lb2.EventsAsync(low, TestAgent.Event(2, EventKind.PathDown, 0, ("peer", "lb1")));
        await web1.EventsAsync(low);

        var alert = await told.Task.WaitAsync(TimeSpan.FromSeconds(90));
        Assert.Equal(topology.Name, alert.GetProperty("cluster").GetString());
        Assert.Contains("http", Assert.Single(alert.GetProperty("lines").EnumerateArray()).GetString(), StringComparison.Ordinal);
        Assert.Single((await portal.UntilAsync(topology.Name, s => s.Alerts.Deliveries.Count > 0)).Alerts.Deliveries);
    }

    [Fact]
    public async Task New_events_are_told_and_old_ones_are_not_whatever_the_nodes_clock_says()
    {
        await using var receiver = await Receiver.StartAsync();
        var topology = Samples.Topology(Samples.Name()) with { Alerts = new() { Webhooks = [receiver.Url] } };
        await portal.CreateAsync(topology);

        // In minutes from the true time. The clock of web1 was right an hour ago, and has been reset since.
        (string Node, int Clock, int Old)[] nodes = [("lb1", -60, -80), ("lb2", 60, 40), ("web1", -1_000_000, -60)];
        foreach (var (node, clock, old) in nodes)
        {
            await using var agent = await TestAgent.ConnectAsync(portal, topology.Name, node);
            NodeEvent[] events = [Failed(1, "stale-" + node, old), Failed(2, "fresh-" + node, clock)];
            Assert.Equal(0, await agent.EventsAsync(events)); // they overtook the first report, which shows the clock
            await agent.ReportAsync(TestAgent.Report(node, 1) with { At = DateTimeOffset.UtcNow.AddMinutes(clock) });
            Assert.Equal(2, await agent.EventsAsync(events));
        }

        foreach (var (node, _, _) in nodes)
            await receiver.ToldAsync(node + ": ");
        Assert.Equal(nodes.Length, receiver.Lines.Count(line => line.Contains("fresh", StringComparison.Ordinal)));
        Assert.DoesNotContain(receiver.Lines, line => line.Contains("stale", StringComparison.Ordinal));

        static NodeEvent Failed(long sequence, string service, int minutes) =>
            TestAgent.Event(sequence, EventKind.PoolLow, 0, ("service", service), ("up", "1"), ("minimum", "2")) with
            {
                At = DateTimeOffset.UtcNow.AddMinutes(minutes),
            };
    }

    [Fact]
    public async Task A_receiver_that_hangs_holds_up_no_other_cluster()
    {
        var end = new TaskCompletionSource();
        await using var hanging = await Receiver.StartAsync();
        await using var good = await Receiver.StartAsync();
        hanging.Hold = end.Task;
        using var admin = portal.Admin();
        foreach (var receiver in new[] { hanging, good })
        {
            var topology = Samples.Topology(Samples.Name()) with { Alerts = new Shared.Topology.Alerts { Webhooks = [receiver.Url] } };
            await portal.CreateAsync(topology);
            (await admin.PostAsync($"/api/v1/clusters/{topology.Name}/alerts/test", content: null)).EnsureSuccessStatusCode();
            await receiver.ToldAsync("Test alert");
        }

        end.SetResult();
    }

    private static async Task<WebApplication> ReceiverAsync(Func<JsonElement, Task> take)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var receiver = builder.Build();
        receiver.Urls.Add("http://127.0.0.1:0");
        receiver.MapPost("/alert", async (JsonElement alert) =>
        {
            await take(alert.Clone());
            return Results.NoContent();
        });
        await receiver.StartAsync();
        return receiver;
    }

    /// <summary>A new cluster whose alerts go there.</summary>
    private async Task<ClusterTopology> ToldOfAsync(WebApplication receiver)
    {
        var topology = Samples.Topology(Samples.Name()) with { Alerts = new Shared.Topology.Alerts { Webhooks = [receiver.Urls.First() + "/alert"] } };
        await portal.CreateAsync(topology);
        return topology;
    }
}
