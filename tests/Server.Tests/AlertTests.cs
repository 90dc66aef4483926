using System.Text.Json;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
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
        await lb2.EventsAsync(TestAgent.Event(1, EventKind.NodeDead, 0, ("peer", "lb1"), ("sinceMs", "2000")), TestAgent.Event(2, EventKind.PathDown, 0, ("peer", "lb1")));
        await web1.EventsAsync(TestAgent.Event(1, EventKind.NodeDead, 0, ("peer", "lb1"), ("sinceMs", "2001")));

        var alert = await told.Task.WaitAsync(TimeSpan.FromSeconds(90));
        Assert.Equal(topology.Name, alert.GetProperty("cluster").GetString());
        Assert.Contains("lb1", Assert.Single(alert.GetProperty("lines").EnumerateArray()).GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_for_an_operator_is_told_with_its_remedy_and_a_retry_is_not_told()
    {
        var told = new TaskCompletionSource<JsonElement>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var receiver = await ReceiverAsync(alert => Task.FromResult(told.TrySetResult(alert)));
        await using var lb2 = await TestAgent.ConnectAsync(portal, (await ToldOfAsync(receiver)).Name, "lb2");
        await lb2.EventsAsync(
            TestAgent.Event(1, EventKind.GroupFailed, 0, ("group", "mail"), ("resource", "exim"), ("reason", "it died"), ("retry", "4")),
            TestAgent.Event(2, EventKind.GroupWaiting, 0, ("group", "vip"), ("reason", "fencing"),
                ("remedies", "power-on lb1, confirm-fenced lb1")));

        var line = Assert.Single((await told.Task.WaitAsync(TimeSpan.FromSeconds(90))).GetProperty("lines").EnumerateArray()).GetString();
        Assert.EndsWith("unreachable and not fenced. Do one of these: power-on lb1, confirm-fenced lb1.", line, StringComparison.Ordinal);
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
            NodeEvent[] events = [Failed(1, "stale", old), Failed(2, "fresh", clock)];
            Assert.Equal(0, await agent.EventsAsync(events)); // they overtook the first report, which shows the clock
            await agent.ReportAsync(TestAgent.Report(node, 1) with { At = DateTimeOffset.UtcNow.AddMinutes(clock) });
            Assert.Equal(2, await agent.EventsAsync(events));
        }

        foreach (var (node, _, _) in nodes)
            await receiver.ToldAsync(node + ": ");
        Assert.Equal(nodes.Length, receiver.Lines.Count(line => line.Contains("fresh", StringComparison.Ordinal)));
        Assert.DoesNotContain(receiver.Lines, line => line.Contains("stale", StringComparison.Ordinal));

        static NodeEvent Failed(long sequence, string group, int minutes) =>
            TestAgent.Event(sequence, EventKind.GroupFailed, 0, ("group", group), ("resource", "r"), ("reason", "it died")) with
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

    /// <summary>What is not an <see cref="AlertException"/> ends the telling of its cluster for good.</summary>
    [Fact]
    public async Task A_wrong_mail_setting_is_a_reason_like_any_other()
    {
        var mail = new MailSender(new ConfigurationBuilder().AddInMemoryCollection([new("Mail:Server", "127.0.0.1"), new("Mail:Port", "smtp")]).Build());
        var wrong = await Assert.ThrowsAsync<AlertException>(() => mail.SendAsync("admin@example.org", new Alert("web", DateTimeOffset.UnixEpoch, ["lb1 is dead"]), CancellationToken.None));
        Assert.Contains("Mail:Port", wrong.Message, StringComparison.Ordinal);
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
