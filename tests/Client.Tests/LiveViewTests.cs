using Bunit;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Tests;

/// <summary>The first screen of the Status page.</summary>
public sealed class LiveViewTests : Circuit
{
    private static readonly string[] All = ["lvs-master", "lvs-backup", "web1", "web2"];

    /// <summary>Each survivor still has the old view, has lost quorum for a moment, or has the new view.</summary>
    [Fact]
    public void A_failover_has_one_headline_in_whatever_order_the_nodes_report()
    {
        foreach (var mix in Enumerable.Range(0, 27))
        {
            int[] steps = [mix % 3, mix / 3 % 3, mix / 9];
            var nodes = All[1..].Select((name, i) => Samples.Node(name, steps[i] switch { 0 => All, 1 => [name], _ => All[1..] }, null));
            var status = Moving(Samples.Healthy() with { Nodes = [Samples.Silent("lvs-master"), .. nodes] }, 1);
            Portal.Status =
                Served(With(status, report => report with { Peers = [.. report.Peers.Select(p => p with { LastHeardMs = 900 })] }));

            using var page = Visit();

            Assert.Equal("Failing over from lvs-master", page.Find(".verdict strong").TextContent);
            Assert.Contains("bad", page.Find(".path .box").ClassList);
            Assert.Empty(Visit("services").FindAll("#services .pill.good"));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3_600)]
    [InlineData(-3_600)]
    public void A_failover_without_quorum_becomes_an_outage_whatever_the_clocks_show(int ahead)
    {
        var alone = Samples.Healthy() with { Nodes = [.. All.Select(n => n != All[0] ? Samples.Node(n, [n], null) : Samples.Silent(n))] };
        alone = With(alone, report => report with { At = report.At.AddSeconds(ahead) });

        Assert.Single(ClusterView.Of(Moving(alone, 1 - ahead)).Moves);
        Assert.Empty(ClusterView.Of(Moving(alone, 10 - ahead)).Moves);
    }

    [Fact]
    public void A_failover_does_not_hide_a_split_brain()
    {
        Portal.Status = Moving(Samples.Healthy() with { Nodes = [.. All.Select(name => Samples.Node(name, [name], name))] }, 1);

        Assert.StartsWith("Split-brain", Visit().Find(".verdict strong").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void An_outage_that_goes_on_does_not_show_the_downtime_of_a_finished_move()
    {
        var halves = All.Chunk(2).SelectMany(half => half.Select(name => Samples.Node(name, half, half[0])));
        var split = Samples.Healthy() with { Nodes = [.. halves] };
        Portal.Status = split with { Failovers = [Samples.Story() with { StartedAt = Samples.Now.AddSeconds(-1) }] };

        Assert.DoesNotContain("Downtime", Visit().Find(".verdict.bad .last").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_pause_of_the_whole_network_is_not_shown_as_a_move()
    {
        var paused = Samples.Healthy() with { Nodes = [.. All.Select(name => Samples.Node(name, [name], name))] };
        Portal.Status = paused with { Failovers = [Samples.Story() with { StartedAt = Samples.Now.AddSeconds(-1) }] };

        Assert.Empty(Visit().Find(".verdict.bad").QuerySelectorAll(".last"));
    }

    [Theory]
    [InlineData(312.0, "Downtime: 312 ms, measured.")]
    [InlineData(null, "Downtime: 2.1 s, estimated.")]
    public void The_result_has_the_cause_the_downtime_and_the_next_step(double? gap, string downtime)
    {
        Portal.Status =
            Served(Samples.FailedOver()) with { Failovers = [Samples.Story() with { ClientGapMs = gap, DowntimeMs = gap ?? 2_100 }] };

        var page = Visit();

        Assert.StartsWith("Failed over to lvs-backup lvs-master is lost.", page.Find(".verdict p").TextContent, StringComparison.Ordinal);
        Assert.Contains(downtime, page.Find(".last").TextContent, StringComparison.Ordinal);
        Assert.Contains("lvs-master", page.Find(".next").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_warning_is_listed_at_once_and_leads_only_if_it_lasts()
    {
        Portal.Status = Served(Samples.Healthy());
        var page = Visit();

        Portal.Push(Portal.Status.With("web2", report => report with { Preflight = [new(PreflightCheck.Time, "bad", "skew")] }));

        page.WaitForAssertion(() =>
            Assert.Contains("skew", page.Find("[aria-labelledby=problems]").TextContent, StringComparison.Ordinal));
        Assert.Contains("good", page.Find(".verdict").ClassList);
        Clock.Advance(TimeSpan.FromSeconds(3));
        page.WaitForElement(".verdict.warn");
    }

    [Fact]
    public void A_failover_does_not_hide_the_outage_of_another_group()
    {
        var status = Moving(Samples.Healthy(), 0);
        Assert.NotNull(ClusterView.Of(status).LeadingMove);

        var more = status.Topology with { Groups = [.. status.Topology.Groups, .. SamplesShapes.Pair().Topology.Groups] };

        Assert.Null(ClusterView.Of(status with { Topology = more }).LeadingMove);
    }

    [Fact]
    public void The_death_of_a_backup_does_not_bring_back_its_old_failover()
    {
        Portal.Status =
            Served(Samples.FailedOver()) with { Failovers = [Samples.Story() with { StartedAt = Samples.Now.AddMinutes(-5) }] };

        Assert.DoesNotContain("Downtime", Visit().Find(".verdict").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_partition_opens_the_heartbeats_until_the_user_chooses()
    {
        Portal.Status = Samples.Split();
        var page = Visit();
        Assert.Equal(2, page.FindAll(".map .hull").Count);

        page.Find("#now [aria-pressed=false]").Click();

        Assert.NotEmpty(page.FindAll(".path .box"));
    }

    [Fact]
    public void Seconds_before_the_first_report_and_after_the_last_are_unmeasured()
    {
        var status = Recorded(Served(Samples.Healthy()), 30);

        var runs = SecondsLane.Of(status, Samples.Now.AddSeconds(20))[0].Runs;

        Assert.Equal([(0, 69, ServiceLevel.Unmeasured), (69, 31, ServiceLevel.Reachable), (100, 20, ServiceLevel.Unmeasured)], runs);
    }

    [Fact]
    public void A_failover_that_no_test_saw_is_drawn_as_an_estimate()
    {
        var story = Samples.Story() with { ClientGapMs = null, DowntimeMs = 2_000, Phases = [] };

        var lane = SecondsLane.Of(Recorded(Served(Samples.FailedOver()) with { Failovers = [story] }, 200), Samples.Now)[0];

        Assert.Equal((78, 2, ServiceLevel.EstimatedDown), Assert.Single(lane.Runs, run => run.Level != ServiceLevel.Reachable));
    }

    [Fact]
    public void A_gap_stays_when_its_event_has_left_the_snapshot()
    {
        var ended = Samples.Event(900, "probe", EventKind.ClientGapEnded, EventSeverity.Info, ("target", $"http://{Samples.Vip}/"),
            ("gapMs", "3000"));
        var status = Recorded(Served(Samples.Healthy()) with { RecentEvents = [ended] }, 200);

        var lane = SecondsLane.Of(ClusterView.Judged(status with { RecentEvents = [] }, null), Samples.Now)[0];

        Assert.Contains((76, 3, ServiceLevel.Down), lane.Runs);
    }

    [Theory]
    [InlineData(35, false)]
    [InlineData(10, true)]
    public void A_probes_gap_is_not_drawn_during_the_first_start(int secondsAgo, bool isDrawn)
    {
        var start = Samples.Story() with { Cause = OrderCause.FirstStart, From = null, StartedAt = Samples.Now.AddSeconds(-40) };
        var gap = new ProbeGap(1, start.Group, Samples.Now.AddSeconds(-secondsAgo - 4), Samples.Now.AddSeconds(-secondsAgo));
        var status = Samples.Healthy() with { Failovers = [start], Recent = RecentService.None with { Gaps = [gap] } };

        Assert.Equal(isDrawn, SecondsLane.Of(status, Samples.Now)[0].Seconds.Contains(ServiceLevel.Down));
    }

    [Theory]
    [InlineData(5, ServiceLevel.Reachable)]
    [InlineData(70, ServiceLevel.Partial)]
    public void A_new_service_has_a_minute_to_start_before_it_colours_the_bars(int seconds, ServiceLevel level)
    {
        var before = Recorded(Served(Samples.Healthy()), 100);
        var services = before.Topology.VirtualServices;
        var topology = before.Topology with { VirtualServices = [.. services, services[0] with { Name = "new", Port = 81 }] };
        var added = ClusterView.Judged(before with { Topology = topology, At = Samples.Now.AddSeconds(-seconds) }, null);

        var lane = SecondsLane.Of(ClusterView.Judged(added with { At = Samples.Now }, null), Samples.Now)[0];

        Assert.Equal(level, lane.Seconds[^1]);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(20, 3)]
    public void Reports_that_overlap_in_a_move_are_not_drawn_as_two_owners(int seconds, int pieces)
    {
        var move = Samples.Story();
        var at = move.StartedAt;
        var track = new RecentGroup([],
            [(at.AddSeconds(-9), move.From!), (at, $"{move.From}, {move.To}"), (at.AddSeconds(seconds), move.To!)]);
        var groups = new Dictionary<string, RecentGroup>(StringComparer.Ordinal) { [move.Group] = track };

        var lane = SecondsLane.Of(Samples.FailedOver() with { Failovers = [move], Recent = new(groups, []) }, Samples.Now)[0];

        Assert.Equal(pieces, lane.Owners!.Count);
    }

    private static ClusterStatus Recorded(ClusterStatus status, int seconds) => ClusterView.Judged(
        status with { Recent = RecentService.None.With(ClusterView.Of(status with { At = Samples.Now.AddSeconds(-seconds) })) }, null);

    private static ClusterStatus Moving(ClusterStatus status, int seconds) => status with
    {
        Failovers = [Samples.Story() with { Finished = false, To = null, Phases = [], StartedAt = Samples.Now.AddSeconds(-seconds) }],
    };

    private static ClusterStatus Served(ClusterStatus status) => SamplesServed.Observed(
        With(status, report => report with { Warnings = [], Checks = [], Table = report.Table with { Forwarded = true } }));

    private static ClusterStatus With(ClusterStatus status, Func<NodeReport, NodeReport> change) =>
        status with { Nodes = [.. status.Nodes.Select(node => node with { Report = change(node.Report!) })] };
}
