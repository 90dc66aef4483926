using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Failovers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>A portal whose alerts wait for longer than its events.</summary>
public sealed class PagingPortal : IAsyncLifetime
{
    public PortalFixture Portal { get; } = new() { Settings = { ["Alerts:SilenceSeconds"] = "600", ["Alerts:HoldSeconds"] = "5" } };

    public Task InitializeAsync() => Portal.InitializeAsync();

    public Task DisposeAsync() => ((IAsyncLifetime)Portal).DisposeAsync();
}

/// <summary>What the on-call engineer gets.</summary>
[Trait("Suite", "extended")]
public sealed class OutageMessageTests(PagingPortal paging) : IClassFixture<PagingPortal>
{
    private PortalFixture Portal => paging.Portal;

    [FoundFact("/usr/bin/prometheus-alertmanager")]
    public async Task Two_dead_nodes_are_one_critical_message_and_one_end_while_a_first_deployment_sends_nothing()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var pager = await Receiver.StartAsync();
        using var files = new CliUser();
        var address = new IPEndPoint(Loopback.Next(), 9093);
        var settings = files.Write("am.yml", "{ route: { receiver: pager, group_by: [cluster], group_wait: 1s }, "
            + $"receivers: [{{ name: pager, webhook_configs: [{{ url: '{pager.Url}' }}] }}] }}");
        using var alertmanager = new Child("prometheus-alertmanager", "--config.file", settings, "--storage.path", files.PathOf("data"),
            $"--web.listen-address={address}", "--cluster.listen-address=");
        await alertmanager.SaysAsync("Listening");
        await using var deployment = new PlayedStatus(Portal, (await CreateAsync(receiver.Url)).Without("lb1", "web1"));
        var healthy = await CreateAsync(receiver.Url, $"http://{address}/api/v2/alerts");
        await using var cluster = await RunAsync(healthy);

        cluster.Show(healthy.Without("lb1", "web1"));
        await receiver.ToldAsync("Group vip is down");
        var message = Assert.Single(receiver.Requests).Body;
        Assert.Equal(["group-down", "no-quorum", "node-lost", "node-lost"], Kinds(message));
        Assert.Matches(@"^\w+\n\[critical\] \w+ is lost.*Group vip is down.*\nCause: .*\nWhat to do: .*lb1(.*\n)+\[warning\] web1 is lost",
            (string?)message["text"]);
        await Wait.UntilAsync(() => Task.FromResult(!pager.Requests.IsEmpty), "Alertmanager notifies");
        var first = pager.Alerts.Single(alert => (string?)alert["labels"]!["alertname"] == "group-down");
        Assert.Contains("lb1 is lost", (string?)first["annotations"]!["effects"], StringComparison.Ordinal);

        cluster.Show(healthy);
        await receiver.ToldAsync("[resolved] Group vip is down");
        Assert.Equal([Kinds(message), Kinds(message)], receiver.Requests.Select(request => Kinds(request.Body)));
        Assert.Equal(4, receiver.Alerts.Select(alert => (string?)alert["id"]).Distinct().Count());
    }

    [Fact]
    public async Task An_outage_during_patching_pages_and_its_earlier_event_is_inside()
    {
        await using var receiver = await Receiver.StartAsync();
        var healthy = await CreateAsync(receiver.Url);
        await using var agent = await TestAgent.ConnectAsync(Portal, healthy.Topology.Name, "lb1");
        await agent.HelloAsync();
        await using var cluster = await RunAsync(healthy);
        using var admin = Portal.Admin();
        (await admin.PostAsJsonAsync($"/api/v1/clusters/{healthy.Topology.Name}/alerts/silence", new { node = "lb2", minutes = 60 }))
            .EnsureSuccessStatusCode();

        cluster.Show(healthy.Without("lb2").With("lb1", r =>
            r.Directing(healthy.Topology.VirtualServices[0], "192.0.2.21:80", "192.0.2.22:80") with
            {
                Warnings = ["replica-degraded r0 is UpToDate/DUnknown without its peer."],
            }));
        await agent.EventsAsync(TestAgent.Event(1, EventKind.PoolLow, 0, ("service", "http")) with { At = DateTimeOffset.UtcNow });

        await receiver.ToldAsync("All real servers of http");
        Assert.Equal(["service-dead", "server-down", "server-down", "pool-low"], Kinds(Assert.Single(receiver.Requests).Body));
    }

    [Fact]
    public async Task A_power_loss_is_one_message_with_its_failover_and_one_when_it_is_over()
    {
        await using var receiver = await Receiver.StartAsync();
        var healthy = await CreateAsync(receiver.Url);
        await using var agent = await TestAgent.ConnectAsync(Portal, healthy.Topology.Name, "lb1");
        await agent.HelloAsync();
        await using var cluster = await RunAsync(healthy);
        var service = healthy.Topology.VirtualServices[0];

        cluster.Show(healthy.Without("web1").With("lb1", r => r.Directing(service, "192.0.2.21:80")));
        // The played reports have had the VIP on lb1 from the start, so the facts date the move before that.
        var movedUs = DateTimeOffset.UtcNow.AddMinutes(-1).ToUnixTimeMilliseconds() * 1_000;
        await agent.EventsAsync(
            Said(1, EventKind.NodeDead, ("peer", "web1"), ("sinceMs", "2000")),
            Said(2, EventKind.OrderGiven, ("group", "vip"), ("reason", "start"), ("cause", OrderCause.NodeLost)),
            Said(3, EventKind.GroupStarted, ("group", "vip")),
            Said(4, EventKind.SignalChanged, PlayedFacts.Holds("web1", "vip", false, movedUs - 2_000_000, movedUs - 1)),
            Said(5, EventKind.SignalChanged, PlayedFacts.Holds("lb1", "vip", true, movedUs - 1, movedUs)));
        await receiver.ToldAsync("web1 is lost");
        cluster.Show(healthy.With("lb1", r => r.Directing(service)));
        await receiver.ToldAsync("[resolved] web1 is lost");

        Assert.Equal(["node-lost server-down failover", "node-lost server-down"],
            receiver.Requests.Select(request => string.Join(' ', Kinds(request.Body))));
        Assert.Matches(@"(?s)web1 is lost.*What to do.*moved from web1 to lb1.*Downtime: at most 2 s",
            (string?)receiver.Requests.First().Body["text"]);

        static NodeEvent Said(int sequence, string kind, params (string, string)[] data) =>
            TestAgent.Event(sequence, kind, 0, data) with { At = DateTimeOffset.UtcNow, Order = sequence };
    }

    private static List<string> Kinds(JsonNode message) => [.. message["alerts"]!.AsArray().Select(alert => (string)alert!["kind"]!)];

    private async Task<ClusterStatus> CreateAsync(params string[] webhooks)
    {
        var topology = Samples.Topology(Samples.Name()) with { Alerts = new() { Webhooks = webhooks } };
        await Portal.CreateAsync(topology);
        return Pictures.Healthy(topology, "lb1").With("lb1", r => r.Serving());
    }

    private async Task<PlayedStatus> RunAsync(ClusterStatus healthy)
    {
        var cluster = new PlayedStatus(Portal, healthy);
        await Portal.UntilAsync(healthy.Topology.Name, status => status.Verdict!.Grade == "good");
        return cluster;
    }
}
