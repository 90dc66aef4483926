using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Server.Monitoring;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;

namespace ClusterPortal.Server.Tests.Monitoring;

public sealed class MetricTextTests
{
    [FoundFact(Promtool.Program)]
    public async Task Any_text_in_a_report_gives_a_valid_scrape()
    {
        var odd = "a\"b\\c\nd 数据 " + new string('x', 1_000);
        var report = TestAgent.Report("a", 1) with
        {
            AgentVersion = odd,
            Warnings = ["sync one", "sync two"],
            Peers = [new() { Node = odd, Paths = [new() { Path = "lan", RoundTripMs = double.NaN }] }],
        };
        var scrape = Scrape(report);
        Assert.Empty(await Promtool.FindingsAsync(scrape));
        Assert.Contains("version=\"a\\\"b\\\\c\\nd 数据 xxx", scrape, StringComparison.Ordinal);
        Assert.Single(scrape.Split('\n'), line => line.Contains("code=\"sync\"", StringComparison.Ordinal));
        Assert.DoesNotContain("round_trip", scrape, StringComparison.Ordinal);
        Assert.DoesNotContain("_total", scrape, StringComparison.Ordinal); // what an agent does not count is not zero
    }

    [Fact]
    public void Series_beyond_the_limit_are_counted()
    {
        var checks = Enumerable.Range(0, MetricText.MostSeries + 7)
            .Select(i => new CheckReport { Service = $"s{i}", RealServer = "192.0.2.1:80", State = CheckState.Up });
        var lines = Scrape(TestAgent.Report("a", 1) with { Checks = [.. checks] }).Split('\n');
        Assert.Equal(MetricText.MostSeries, lines.Count(l => l.StartsWith("clusterportal_real_server_up", StringComparison.Ordinal)));
        Assert.Contains("clusterportal_omitted_series 7", lines, StringComparer.Ordinal);
    }

    [Fact]
    public void A_failover_counts_once_however_its_story_grows()
    {
        var (tally, version) = (new FailoverTally(), 0);
        long Count(params FailoverStory[] stories) =>
            tally.Count(Pictures.Healthy(Samples.Topology("web"), "lb1") with { Version = ++version, Failovers = stories });

        var before = Move(cause: 10, takeOver: 11);
        Assert.Equal(0, Count(before));
        Assert.Equal(0, Count(Move(20, 21) with { Phases = [] }, Move(18, 19) with { To = "lb1" }, before)); // under way; a restart
        Assert.Equal(1, Count(Move(20, 21), before));
        Assert.Equal(1, Count(Move(20, 22), Move(20, 21), before)); // another group of the same dead node
        Assert.Equal(1, Count(Move(25, 22), Move(25, 21), before, Move(1, 2))); // another cause; an older story returns
        Assert.Equal(3, Count(Move(40, 41), Move(30, 31), Move(25, 22)));
    }

    [Fact]
    public void Readiness_counts_each_failure_once_and_only_from_reports()
    {
        static IEnumerable<double?> Values(FailoverReadiness readiness) => ClusterMetrics.All
            .Where(m => m.Name is "clusterportal_failover_ready" or "clusterportal_failover_risks").SelectMany(m =>
                m.Read(new(Pictures.Healthy(Samples.Topology("web"), "lb1") with { Readiness = readiness }, Pictures.Now, 0, null)))
            .Select(s => s.Value);
        var risk = new ReadinessRisk(ReadinessRisk.Node, "lb1", "", [], "one", "", "");
        Assert.Equal([1, 0], Values(new(FailoverReadiness.Survives, 5, 5, [])));
        Assert.Equal([0, 1], Values(new(FailoverReadiness.AtRisk, 5, 5, [risk, risk with { Reason = "another" }])));
        Assert.Empty(Values(new(FailoverReadiness.Survives, 5, 5, []) { FromTopologyOnly = true }));
    }

    private static string Scrape(NodeReport report) => string.Concat(new AgentMetrics(new("web", "a", report), null, null, 0).Lines());

    private static FailoverStory Move(long cause, long takeOver)
    {
        var data = new Dictionary<string, string>(StringComparer.Ordinal);
        var started = new ClusterEvent(takeOver, "web", "lb2", takeOver, Pictures.Now, EventKind.GroupStarted, EventSeverity.Info, data);
        return new()
        {
            Id = cause,
            Group = "vip",
            From = "lb1",
            To = "lb2",
            Cause = "node-dead",
            StartedAt = Pictures.Now,
            Phases = [new("take-over", started, [], 0, 0)],
        };
    }
}
