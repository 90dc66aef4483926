using System.IO.Compression;
using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;

namespace ClusterPortal.Server.Tests.Monitoring;

public sealed class PortalMetricsTests(PortalFixture portal) : IClassFixture<PortalFixture>
{
    private const string Lb1 = "cluster=\"web\",node=\"lb1\"";

    private static readonly string[] OfReport =
    [
        $"clusterportal_node_up{{{Lb1}}} 1",
        $"clusterportal_node_quorate{{{Lb1}}} 1",
        $"clusterportal_agent_info{{{Lb1},version=\"test\"}} 1",
        $"clusterportal_agent_late_deadlines_total{{{Lb1}}} 3",
        $"clusterportal_path_up{{{Lb1},peer=\"lb2\",path=\"lan\"}} 0",
        $"clusterportal_path_loss_ratio{{{Lb1},peer=\"lb2\",path=\"lan\"}} 0.25",
        $"clusterportal_path_round_trip_seconds{{{Lb1},peer=\"lb2\",path=\"lan\"}} 0.002",
        $"clusterportal_group_state{{{Lb1},group=\"vip\",state=\"started\"}} 1",
        $"clusterportal_fencings_total{{{Lb1},result=\"failed\"}} 4",
        $"clusterportal_fence_device_up{{{Lb1},device=\"ipmi\"}} 0",
        $"clusterportal_service_received_bytes_total{{{Lb1},service=\"http\"}} 5000000000",
        $"clusterportal_service_usable_servers{{{Lb1},service=\"http\"}} 1",
        $"clusterportal_real_server_weight{{{Lb1},service=\"http\",server=\"192.0.2.21:80\"}} 3",
        $"clusterportal_real_server_up{{{Lb1},service=\"http\",server=\"192.0.2.22:80\"}} 0",
    ];

    [FoundFact(Promtool.Program)]
    public async Task Both_replicas_export_a_node_while_it_reports_and_its_failover_afterwards()
    {
        await using var second = await PortalFixture.BesideAsync(portal);
        await portal.CreateAsync(Samples.Topology("web"));
        await using var standby = await TestAgent.ConnectAsync(portal, "web", "lb2");
        await using (var agent = await TestAgent.ConnectAsync(portal, "web", "lb1"))
        {
            var sequence = 0;
            foreach (var replica in (PortalFixture[])[portal, second])
            {
                var scrape = await UntilAsync(replica, OfReport, () => agent.ReportAsync(Report(++sequence)));
                var deprecated = new ManualPage("docs/metrics.md").Entries("Deprecated");
                Assert.Empty((await Promtool.FindingsAsync(scrape)).Except(deprecated, StringComparer.Ordinal));
            }

            await agent.ReportAsync(Report(++sequence));
            Assert.DoesNotContain("clusterportal_path_up", await ScrapeAsync(portal, "?nodes=false"), StringComparison.Ordinal);
            await agent.EventsAsync(TestAgent.Event(1, EventKind.GroupStarted, 1, ("group", "vip")));
        }

        await standby.EventsAsync(
            TestAgent.Event(1, EventKind.NodeDead, 10_000_000, ("peer", "lb1"), ("sinceMs", "2000")),
            TestAgent.Event(2, EventKind.GroupStarting, 10_400_000, ("group", "vip")),
            TestAgent.Event(3, EventKind.GroupStarted, 10_500_000, ("group", "vip")),
            TestAgent.Event(4, EventKind.ClientGapEnded, 10_600_000, ("gapMs", "2600")));
        foreach (var replica in (PortalFixture[])[portal, second])
        {
            var scrape = await UntilAsync(replica,
            [
                $"clusterportal_node_reporting{{{Lb1}}} 0",
                "clusterportal_failovers_total{cluster=\"web\"} 1",
                "clusterportal_last_failover_duration_seconds{cluster=\"web\",group=\"vip\"} 2.5",
                "clusterportal_last_failover_gap_seconds{cluster=\"web\",group=\"vip\"} 2.6",
            ]);
            Assert.DoesNotContain("clusterportal_group_state", scrape, StringComparison.Ordinal);
            Assert.Contains($"clusterportal_node_report_age_seconds{{{Lb1}}}", scrape, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_alert_is_undelivered_until_a_message_reaches_its_recipient()
    {
        static string[] Counts(int retrying, int failed) =>
        [
            $"clusterportal_alerts_undelivered{{cluster=\"deaf\",state=\"retrying\"}} {retrying}",
            $"clusterportal_alerts_undelivered{{cluster=\"deaf\",state=\"failed\"}} {failed}",
        ];
        await using var receiver = await Receiver.StartAsync();
        using var admin = portal.Admin();
        await portal.CreateAsync(Samples.Topology("deaf") with { Alerts = new() { Webhooks = [receiver.Url] } });
        receiver.Answer = (503, "");
        (await admin.PostAsync("/api/v1/clusters/deaf/alerts/test", content: null)).EnsureSuccessStatusCode();
        await UntilAsync(portal, Counts(1, 0));

        // As after 24 hours. The attempt count keeps an attempt that is under way from overwriting this.
        await portal.SqlAsync("UPDATE alert_deliveries SET state = 'failed', attempts = 1000");
        await UntilAsync(portal, Counts(0, 1));
        receiver.Answer = (200, "");
        (await admin.PostAsync("/api/v1/clusters/deaf/alerts/test", content: null)).EnsureSuccessStatusCode();
        await UntilAsync(portal, Counts(0, 0));
    }

    [Fact]
    public async Task A_scrape_is_compressed_on_request_and_a_wrong_parameter_is_refused()
    {
        using var admin = portal.Admin();
        admin.DefaultRequestHeaders.AcceptEncoding.Add(new("gzip"));
        using var packed = await admin.GetAsync("/metrics");
        Assert.Equal(["gzip"], packed.Content.Headers.ContentEncoding);
        using var reader = new StreamReader(new GZipStream(await packed.Content.ReadAsStreamAsync(), CompressionMode.Decompress));
        Assert.Contains("\nclusterportal_database_up ", await reader.ReadToEndAsync(), StringComparison.Ordinal);
        using var refused = await admin.GetAsync("/metrics?nodes=some");
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
    }

    [Fact]
    public async Task A_wrong_password_is_counted()
    {
        using var stranger = portal.Anonymous();
        using var refused = await stranger.PostAsJsonAsync("/api/v1/sign-in", new { name = "nobody", password = "not the password" });
        await UntilAsync(portal, ["clusterportal_sign_in_failures_total 1"]);
    }

    private static NodeReport Report(long sequence) => Pictures.Report(Samples.Topology("web"), "lb1", "lb1", sequence: sequence) with
    {
        At = DateTimeOffset.UtcNow,
        Peers =
            [new() { Node = "lb2", Paths = [new() { Path = "lan", State = PathState.ReceiveOnly, LossPercent = 25, RoundTripMs = 2 }] }],
        LoopLateness = [new(100, 50), new(200, 2), new(null, 1)],
        Counters = new Dictionary<string, long>(StringComparer.Ordinal) { [EventCounters.FencingFailures] = 4 },
        FenceDevices = [new("ipmi", Ok: false, "no answer", Pictures.Now)],
        Checks = [new() { Service = "http", RealServer = "192.0.2.22:80", State = CheckState.Down }],
        Table = new() { Kind = TableKind.Kernel, Services = [Service()] },
    };

    private static ServiceReport Service() => new()
    {
        Name = "http",
        Protocol = "TCP",
        Local = "192.0.2.100:80",
        Scheduler = "wlc",
        Statistics = new() { InBytes = 5_000_000_000 },
        Destinations =
            [new() { Remote = "192.0.2.21:80", Forward = "Route", Weight = 3 }, new() { Remote = "192.0.2.22:80", Forward = "Route" }],
    };

    private static async Task<string> ScrapeAsync(PortalFixture replica, string query = "")
    {
        using var admin = replica.Admin();
        return await admin.GetStringAsync("/metrics" + query);
    }

    private static async Task<string> UntilAsync(PortalFixture replica, string[] lines, Func<Task>? before = null)
    {
        var (scrape, end) = ("", Environment.TickCount64 + 100_000);
        IEnumerable<string> Missing() => lines.Except(scrape.Split('\n'), StringComparer.Ordinal);
        await Wait.UntilAsync(async () =>
        {
            await (before?.Invoke() ?? Task.CompletedTask);
            scrape = await ScrapeAsync(replica);
            return !Missing().Any() || Environment.TickCount64 > end;
        }, "the series are there");
        Assert.Empty(Missing());
        return scrape;
    }
}
