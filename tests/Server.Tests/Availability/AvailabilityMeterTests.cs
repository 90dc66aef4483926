using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>From statuses and events to the sums, in played time.</summary>
public sealed class AvailabilityMeterTests
{
    private static readonly (SubjectKind, string) Vip = (SubjectKind.Group, "vip");
    private static readonly (SubjectKind, string) Http = (SubjectKind.Service, "http");
    private static readonly ClusterStatus Served = Seen(Samples.Topology("web"), ObservationState.Answered);
    private static readonly ClusterStatus Waiting = Seen(Served.Topology, ObservationState.Pending);
    private static readonly ClusterStatus Stopped = Waiting.With("lb1", r => r with { Groups = [], Addresses = [] });

    private readonly Dictionary<(string, long), AvailabilitySpan> _stored = [];
    private readonly AvailabilityMeter _meter;
    private readonly EventGaps _gaps = new();
    private IReadOnlyList<ClusterEvent> _events = [];
    private FirstStarts _starts = new([], IsLoaded: true);
    private ClusterStatus? _last;
    private DateTimeOffset _now = Pictures.Now;
    private int _writes;

    public AvailabilityMeterTests() => _meter = new(Guid.Empty, Store);

    internal static ClusterStatus Seen(ClusterTopology topology, ObservationState state, DateTimeOffset? since = null)
    {
        var echo = new VipObservation("vip", ClientTest.Echo, state) { Addresses = ["192.0.2.100"], Worked = true, Since = since };
        return Pictures.Healthy(topology, "lb1").With("lb1", r => r.Serving()).With("lb2", r => r with { Observations = [echo] });
    }

    [Fact]
    public void Time_that_is_unverified_unreported_or_unwatched_is_never_served()
    {
        Play(Served, 11);
        Play(Waiting, 21);
        Play(Served.Without("lb1", "lb2", "web1", "web2"), 30);
        Play(Served, 6);
        _now += TimeSpan.FromHours(1);
        Play(Served, 6);

        Assert.Equal(new(20_000, 0, 20_000), Sum(Vip).Total);
        Assert.Equal([15_000, 0, 5_000], Sum(Vip).LastDay.TakeLast(3).Select(slice => slice.ServedMs));
        Assert.Null(Sum(Http).Percent);
    }

    [Fact]
    public void An_outage_has_its_start_length_and_root_causes_also_without_an_observer()
    {
        Play(Served, 91);
        Play(Waiting.Without("lb1", "web1"), 9);
        Play(Stopped, 1);
        Play(Seen(Served.Topology, ObservationState.Failed, Pictures.Now.AddSeconds(91)), 1);
        Play(Served, 1);

        var outage = Assert.Single(Sum(Http).Outages);
        Assert.Equal((Pictures.Now.AddSeconds(91), 10_000, false), (outage.StartedAt, outage.DurationMs, outage.Ongoing));
        Assert.Matches(@"^Group vip is down.*\. lb1 is lost.*\. web1 is lost", outage.Cause.Message);
        Assert.Equal(90, Sum(Vip).Percent);
    }

    [Fact]
    public void An_outage_that_only_observers_see_begins_with_their_first_miss()
    {
        Play(Served, 10);
        Play(Waiting, 5);
        Play(Seen(Served.Topology, ObservationState.Failed, Pictures.Now.AddSeconds(10)), 6);

        Assert.Equal(new(9_000, 10_000, 0), Sum(Vip).Total);
    }

    [Fact]
    public void A_fallback_that_passes_the_client_check_is_an_outage_of_the_service_alone()
    {
        var service = Served.Topology.VirtualServices[0] with { ClientCheck = new(), Fallback = new("127.0.0.1", 80, default) };
        var status = (Served with { Topology = Served.Topology with { VirtualServices = [service] } })
            .With("lb2", r => r with { Observations = [r.Observations![0] with { Test = ClientTest.Check, Service = "http" }] });
        Play(status, 11);
        Play(status.With("lb1", r => r.Directing(service, "192.0.2.21:80", "192.0.2.22:80")), 11);

        Assert.Equal((100d, 50d), (Sum(Vip).Percent!.Value, Sum(Http).Percent!.Value));
    }

    [Fact]
    public void A_first_start_and_a_stop_on_purpose_are_no_outage_but_a_start_that_does_not_come_is()
    {
        var disabled = Stopped with { Topology = Served.Topology with { Groups = [Served.Topology.Groups[0] with { Disabled = true }] } };
        foreach (var (status, seconds) in new[] { (Stopped, 90), (Served, 5), (disabled, 90), (Stopped, 5), (Served, 5), (disabled, 5) })
            Play(status, seconds);
        Play(Stopped, 71);

        Assert.Equal(10_000, Assert.Single(Sum(Vip).Outages).DurationMs);
    }

    [Theory]
    [InlineData(false, 300)]
    [InlineData(true, 350)]
    public void A_failover_that_no_look_saw_counts_once_for_the_group_and_its_services(bool probed, long ms)
    {
        Happen(0, "lb1", EventKind.GroupStarted, ("group", "vip"));
        Play(Served, 10);
        Happen(-150, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "250"));
        Happen(-100, "lb2", EventKind.GroupStarted, ("group", "vip"));
        if (probed)
            Happen(-20, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "350.0"));
        Play(Served, 11);

        Assert.Equal(new(20_000 - ms, ms, 0), Sum(Vip).Total);
        var cause = Assert.Single(Sum(Http).Outages).Cause;
        Assert.Equal(("node-dead", "Group vip moved from lb1 to lb2."), (cause.MoveCause, cause.Message));
    }

    [Fact]
    public void A_probes_gap_counts_for_its_service_unless_it_is_older_than_the_history()
    {
        Happen(-5_000, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "900"));
        Play(Served, 10);
        Happen(0, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "282"));
        Happen(1, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "NaN"));
        Play(Served, 10);

        Assert.Equal((0, 282), (Sum(Vip).OutageCount, Assert.Single(Sum(Http).Outages).DurationMs));
    }

    [Fact]
    public void A_quiet_subject_is_one_row_that_is_written_once_a_minute()
    {
        Play(Served, 120);
        _writes = 0;
        Play(Served, 180);
        Assert.Equal((2, 6), (_stored.Count, _writes));
    }

    [Fact]
    public void A_power_loss_without_a_probe_has_one_estimate_although_the_status_lags()
    {
        RunOn("lb1");
        Play(Waiting.Without("lb1", "web1"), 3);
        Happen(-1_600, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        Happen(-1_500, "lb2", EventKind.GroupStarted, ("group", "vip"));
        AssertOneRecord("node-dead", 2_100, measured: false);
    }

    [Theory]
    [InlineData("vip", 60_000, 0, true)]
    [InlineData("mail", 60_000, 0, false)]
    [InlineData("vip", 1_000, 0, false)]
    [InlineData("vip", 60_000, 2, false)]
    public void A_paused_agent_costs_nothing_if_a_probe_watched_all_of_it(string probed, long uptimeMs, int silentSeconds, bool measured)
    {
        RunOn("lb1");
        var seen = new VipObservation(probed, ClientTest.Check, ObservationState.Answered) { MeasuresDowntime = true };
        var report = Served.Nodes[0].Report! with { UptimeMs = uptimeMs, Observations = [seen] };
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["group"] = "vip" };
        var started = ProbeWitness.Note(new() { Sequence = 1, Order = 1, At = _now, Kind = EventKind.GroupStarted, Data = data },
            [new() { Name = "client", ReportedAt = _now.AddSeconds(-silentSeconds), Report = report }], TimeSpan.Zero);
        Happen(-100, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        Happen(0, "lb2", started.Kind, [.. started.Data.Select(one => (one.Key, one.Value))]);
        AssertOneRecord("node-dead", measured ? 0 : 2_100, measured);
    }

    [Theory]
    [InlineData("lb1", 2_100)]
    [InlineData("lb2", 90)]
    public void A_cluster_that_was_off_with_its_portal_and_probe_was_down_all_that_time_and_nobody_moved_it(string owner, int seconds)
    {
        RunOn(owner);
        Happen(0, owner, EventKind.GroupStopping, ("group", "vip"), ("reason", "agent-stopping"));
        _now += TimeSpan.FromSeconds(seconds - 27);
        Array.ForEach(["lb1", "lb2", "client"], node => Happen(0, node, EventKind.AgentStarted));
        Play(Stopped, 27);
        Happen(-59, "lb2", EventKind.OrderGiven, ("group", "vip"), ("reason", "start"), ("cause", OrderCause.FirstStart));
        Happen(0, "lb2", EventKind.GroupStarted, ("group", "vip"));
        Happen(700, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "720"));
        AssertOneRecord("shutdown", seconds * 1_000, measured: false);
    }

    [Fact]
    public void Two_overloaded_minutes_are_one_incident_and_a_failback_is_counted_apart()
    {
        RunOn("lb2");
        for (var gap = 0; gap < 70; gap++)
        {
            Happen(0, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "200"));
            Play(Served, 2);
        }

        Happen(-5, "lb2", EventKind.OrderGiven, ("group", "vip"), ("reason", "stop"), ("cause", OrderCause.Failback));
        Happen(-5, "lb2", EventKind.GroupStopping, ("group", "vip"));
        Happen(0, "lb1", EventKind.GroupStarted, ("group", "vip"));
        Play(Served, 5);
        Assert.Equal([(true, 1, 5L), (false, 70, 14_000L)], Listed().Select(one => (one.Planned, one.Gaps, one.DowntimeMs ?? 0)));
        Assert.Equal((2, 1), (Sum(Http).OutageCount, Sum(Http).PlannedCount));
    }

    [Fact]
    public void A_service_that_is_down_for_long_hides_no_failover()
    {
        RunOn("lb1");
        var dead = Served.With("lb1", r => r.Directing(Served.Topology.VirtualServices[0], "192.0.2.21:80", "192.0.2.22:80"));
        Play(dead, 60);
        Happen(-100, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        Happen(0, "lb2", EventKind.GroupStarted, ("group", "vip"));
        Play(dead, 60);
        Assert.Equal([OutageCause.Failover, ProblemCode.ServiceDead], Listed().Select(one => one.Cause.Code));
    }

    [Fact]
    public void A_gap_just_after_the_first_start_is_no_incident()
    {
        Happen(0, "lb1", EventKind.GroupStarted, ("group", "vip"));
        Happen(2_500, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "175"));
        Play(Served, 10);
        Assert.Empty(Listed());
    }

    [Fact]
    public void Faults_in_quick_succession_each_count_once_and_keep_their_cause()
    {
        RunOn("lb1");
        foreach (var (from, to) in new[] { ("lb1", "lb2"), ("lb2", "lb1") })
        {
            Happen(-100, to, EventKind.NodeDead, ("peer", from), ("sinceMs", "2000"));
            Happen(0, to, EventKind.GroupStarted, ("group", "vip"));
            Happen(5_000, to, EventKind.NodeUp, ("peer", from));
            Play(Served, 20);
            Happen(0, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "200"));
            Happen(500, to, EventKind.CheckFailed, ("service", "http"), ("server", "192.0.2.21:80"), ("detail", "connection refused"));
            Play(Served, 20);
        }

        Assert.Equal(["server-down 200", "failover 2100", "server-down 200", "failover 2100"],
            Listed().Select(one => $"{one.Cause.Code} {one.DowntimeMs}"));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public void An_outage_of_the_group_after_gaps_of_its_service_is_listed_once(int pause)
    {
        RunOn("lb1");
        foreach (var seconds in new[] { 20, 20, pause })
        {
            Happen(0, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "200"));
            Play(Served, seconds);
        }

        Play(Waiting.Without("lb1", "web1"), 11);
        Play(Served, 5);

        Assert.Equal(["group-down 10000", "probe 600"], Listed().Select(one => $"{one.Cause.Code} {one.DowntimeMs}"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(400)]
    public void A_probes_next_gap_is_not_added_to_the_failover(int pauseMs)
    {
        RunOn("lb1");
        Happen(-100, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        Happen(0, "lb2", EventKind.GroupStarted, ("group", "vip"));
        Happen(10, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "1900"));
        Happen(510 + pauseMs, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", "500"));
        Play(Served, 10);

        Assert.Equal(1_900, Assert.Single(Listed(), one => one.FailoverId is not null).DowntimeMs);
        Assert.Equal(2_400, Sum(Http).Total.OutageMs);
    }

    [Fact]
    public void A_failover_is_listed_with_its_downtime_before_it_is_stored()
    {
        RunOn("lb1");
        Play(Waiting.Without("lb1", "web1"), 2);
        Happen(-600, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        Happen(-500, "lb2", EventKind.GroupStarted, ("group", "vip"));
        Play(Served, 1);
        Assert.Null(Assert.Single(Listed()).FailoverId);

        EventGaps.WithNewest([.. _stored.Values], _events, _last!).ToList().ForEach(Store);

        Assert.Equal(2_100, Assert.Single(Listed()).DowntimeMs);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Services_that_find_the_same_dead_servers_one_after_the_other_share_an_incident(int second)
    {
        var shared = Incidents.Shared(
        [
            Of("http", ProblemCode.ServerDown, 0, 2),
            Of("shop", ProblemCode.ServiceDead, second, 30),
            Of("api", ProblemCode.ServiceDead, 8, 35),
        ]);

        Assert.Equal(["http", "shop", "api"], Assert.Single(shared).Services);

        Incident Of(string service, string code, int from, int to) =>
            new(_now.AddSeconds(from), new(code, "")) { EndedAt = _now.AddSeconds(to), Services = [service] };
    }

    [Fact]
    public void A_planned_move_that_lost_nothing_is_counted_as_in_the_list()
    {
        RunOn("lb2");
        Happen(-5, "lb2", EventKind.GroupStopping, ("group", "vip"));
        Happen(0, "lb1", EventKind.GroupStarted, ("group", "vip"), (ProbeWitness.ProbedMs, "60000"));
        Play(Served, 5);

        Assert.True(Assert.Single(Listed()) is { Planned: true, DowntimeMs: 0 });
        Assert.Equal(1, Sum(Http).PlannedCount);
    }

    private void RunOn(string node)
    {
        Happen(0, node, EventKind.GroupStarted, ("group", "vip"));
        Play(Served, 20);
    }

    private void AssertOneRecord(string cause, long ms, bool measured)
    {
        Play(Served, 10);
        var (story, incident) = (FailoverStories.Tell(_events, Served.Topology, Microseconds.Since1970(_now))[0], Assert.Single(Listed()));
        Assert.Equal((cause, ms, measured), (story.Cause, (long)story.DowntimeMs!, story.ClientGapMs is not null));
        Assert.Equal((cause, ms, measured), (incident.Cause.MoveCause!, incident.DowntimeMs!.Value, incident.Measured));
        Assert.Equal(story.DowntimeBound, incident.DowntimeBound);
        Assert.Equal((story.Id, "vip", "http"), (incident.FailoverId!.Value, incident.Groups.Single(), incident.Services.Single()));
        Assert.All([Sum(Vip), Sum(Http)], sum => Assert.Equal((ms, ms), (sum.Total.OutageMs, sum.Outages.Sum(one => one.DurationMs))));
    }

    private List<Incident> Listed() => Incidents.Shared(_stored.Values.GroupBy(span => span.KindAndName)
        .SelectMany(own => Incidents.Of(own.Key, CountedSpans.Of([.. own], new(_now.AddDays(-30), _now), isDown: false), _now)));

    private void Store(AvailabilitySpan span) => (_stored[(span.Subject, span.Id)], _writes) = (span, _writes + 1);

    private void Happen(int ms, string node, string kind, params (string, string)[] data)
    {
        var at = _now.AddMilliseconds(ms);
        _events = [.. _events, new(_events.Count + 1, "web", node, Microseconds.Since1970(at), at, kind, default, data.ToDictionary())];
    }

    private void Play(ClusterStatus status, int looks)
    {
        for (var end = _now.AddSeconds(looks); _now < end; _now = _now.AddSeconds(1))
        {
            List<NodeStatus> nodes = [.. status.Nodes.Select(n => n with { ReportedAt = _now, Report = n.Report! with { At = _now } })];
            _last = ClusterView.Judged(status with { At = _now, Nodes = nodes }, _last?.Problems);
            _starts = _starts.With(ClusterView.Of(_last));
            _meter.Look(ClusterView.Of(_last), _starts, _now, _now);
            _gaps.Look(_events, () => _last, _now).ForEach(Store);
        }
    }

    private ServiceAvailability Sum((SubjectKind, string) subject)
    {
        _meter.Pause();
        return AvailabilitySum.Of(subject, [.. _stored.Values.Where(span => span.Subject == AvailabilitySpan.SubjectOf(subject))],
            new(_now.AddDays(-30), _now), isDown: false);
    }
}
