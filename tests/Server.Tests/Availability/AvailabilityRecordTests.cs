using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using static ClusterPortal.Server.Tests.Availability.PlayedCluster;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>From statuses, facts and events to the sums, in played time.</summary>
public sealed class AvailabilityRecordTests
{
    private static readonly (SubjectKind, string) Vip = (SubjectKind.Group, "vip");
    private static readonly (SubjectKind, string) Http = (SubjectKind.Service, "http");
    private static readonly ClusterStatus Waiting = Seen(Served.Topology, ObservationState.Pending);
    private static readonly ClusterStatus Stopped = Waiting.With("lb1", r => r with { Groups = [], Addresses = [] });
    private static readonly ClusterStatus Moved = Stopped.With("lb2", r => Served.Nodes[0].Report! with { Node = "lb2" });
    private static readonly SignalKey Proxy = new(Signal.Works, "lb1", "group:vip", SignalKey.Condition + "proxy");
    private static readonly SignalKey Check = new(Signal.Answers, "lb2", "group:vip", SignalKey.Check + "80");

    private PlayedCluster _web = new();

    [Fact]
    public void Time_that_is_unverified_unreported_or_unwatched_is_never_served()
    {
        _web.Play(Served, 11);
        _web.Play(Waiting, 21);
        _web.Play(Served.Without("lb1", "lb2", "web1", "web2"), 30);
        _web.Play(Served, 6);
        _web.Now += TimeSpan.FromHours(1);
        _web.Play(Served, 6);

        Assert.Equal(new(20_000, 0, 20_000), _web.Sum(Vip).Total);
        Assert.Equal([15_000, 0, 5_000], _web.Sum(Vip).LastDay.TakeLast(3).Select(slice => slice.ServedMs));
        Assert.Null(_web.Sum(Http).Percent);
    }

    [Fact]
    public void An_outage_that_only_the_status_shows_has_a_range_and_its_root_causes()
    {
        RunOn("lb1");
        _web.Play(Waiting.Without("lb1", "web1"), 20);
        Assert.Null(Assert.Single(_web.Incidents()).EndedAt);
        _web.Play(Served, 5);

        var outage = Assert.Single(_web.Incidents());
        Assert.InRange(20_000, outage.DowntimeLowMs!.Value, outage.DowntimeHighMs!.Value);
        Assert.InRange(outage.DowntimeLowMs.Value, 15_000, 20_000);
        Assert.Matches(@"^lb1 is lost.*\. web1 is lost.*\. Group vip is down", outage.Cause.Message);
        Assert.Equal(outage.DowntimeHighMs, _web.Sum(Http).Total.OutageMs);
    }

    [Fact]
    public void An_outage_that_only_observers_see_runs_from_the_last_ones_miss_to_the_first_answer()
    {
        RunOn("lb1");
        _web.Tell(Check with { Node = "web1" }, SignalValue.Bad, -1_000, 0);
        _web.Play(Served, 30);
        _web.Tell(Check, SignalValue.Bad, -1_000, 0);
        _web.Play(Waiting, 3);
        _web.Play(Seen(Served.Topology, ObservationState.Failed, _web.Now.AddSeconds(-33)), 7);
        _web.Tell(Check, SignalValue.Good, -1_200, -200);
        _web.Play(Served, 5);

        Assert.True(_web.Incidents() is [{ DowntimeLowMs: 8_800, DowntimeHighMs: 10_800, Cause.Code: ProblemCode.NotServed }]);
    }

    [Theory]
    [InlineData(true, false, 5, 1_010)]
    [InlineData(true, true, 305, 610)]
    [InlineData(false, false, 3, 1_010)]
    public void A_killed_proxy_costs_the_time_since_its_last_good_check(bool asksPort, bool isObserved, long low, long high)
    {
        RunOn("lb1");
        if (isObserved)
            _web.Tell(Check, SignalValue.Bad, -610, -305);
        _web.Tell(Check with { Part = "echo" }, SignalValue.Bad, -100, -50);
        _web.Tell(Proxy, asksPort ? SignalValue.Bad : SignalValue.Doubtful, -1_010, -5, (FactEvent.Detail, "Port 80 refuses."));
        _web.Happen(-4, "lb1", EventKind.GroupStopping, ("group", "vip"));
        _web.Leave("lb1", -4, -3);
        _web.Start("lb2", 0);
        _web.Play(Moved, 10);

        AssertOneRecord(low, high);
        Assert.Equal("Port 80 refuses. Group vip moved from lb1 to lb2.", _web.Incidents()[0].Cause.Message);
    }

    /// <summary>A peer sees the end of a lease within milliseconds, which is less than the error between two clocks.</summary>
    [Theory]
    [InlineData(-700, 75)]
    [InlineData(-92, 75)]
    [InlineData(-86, 86)]
    public void A_peer_that_dates_the_end_of_a_lease_too_early_adds_no_outage(int peerMs, long low)
    {
        RunOn("lb1");
        _web.Lose("web1", "lb1", -8_090, peerMs);
        _web.Leave("lb1", -90, -75);
        _web.Start("lb2", 0);
        _web.Lose("lb2", "lb1", -4_090, 10);
        _web.Play(Moved, 10);

        AssertOneRecord(low, 90);
    }

    [Fact]
    public void A_doubt_that_no_move_follows_is_no_incident()
    {
        RunOn("lb1");
        _web.Tell(Proxy, SignalValue.Doubtful, -1_000, 0);
        _web.Play(Served, 40);
        Assert.Empty(_web.Incidents());
    }

    [Fact]
    public void A_fault_whose_end_was_lost_does_not_last_for_ever()
    {
        RunOn("lb1");
        _web.Tell(Proxy, SignalValue.Bad, -1_000, 0);
        _web.Play(Served, 120);
        Assert.True(_web.Incidents() is [{ EndedAt: not null, DowntimeLowMs: 0 }]);
    }

    [Fact]
    public void A_fallback_that_passes_the_client_check_is_an_outage_of_the_service_alone()
    {
        var service = Served.Topology.VirtualServices[0] with { ClientCheck = new(), Fallback = new("127.0.0.1", 80, default) };
        var status = (Served with { Topology = Served.Topology with { VirtualServices = [service] } })
            .With("lb2", r => r with { Observations = [r.Observations![0] with { Test = ClientTest.Check, Service = "http" }] });
        var servers = new SignalKey(Signal.Works, "lb1", "service:http", "servers");
        _web.Play(status, 21);
        _web.Tell(servers, SignalValue.Bad, -1_000, -500);
        _web.Gap(0, "700");
        _web.Play(status.With("lb1", r => r.Directing(service, "192.0.2.21:80", "192.0.2.22:80")), 10);
        _web.Tell(servers, SignalValue.Good, -300, -300);
        _web.Play(status, 5);

        Assert.Equal((0, 10_700), (_web.Sum(Vip).Total.OutageMs, _web.Sum(Http).Total.OutageMs));
        Assert.True(_web.Incidents() is [{ Measured: false, Cause.Code: ProblemCode.ServiceDead, Groups: [] }]);
    }

    [Theory]
    [InlineData("5500", EventKind.NetworkPaused)]
    [InlineData("1100", ProblemCode.ServiceDead)]
    public void A_director_that_heard_no_node_either_has_lost_its_servers_in_a_pause(string silenceMs, string cause)
    {
        var servers = new SignalKey(Signal.Works, "lb1", "service:http", "servers");
        _web.Play(Served, 21);
        _web.Tell(servers, SignalValue.Bad, -2_000, -500, (FactEvent.Detail, "No real server of http takes clients on lb1."));
        _web.Play(Served, 3);
        _web.Happen(-400, "lb1", EventKind.HeartbeatLate, ("peer", "lb2"), ("intervalMs", silenceMs));
        _web.Tell(servers, SignalValue.Good, -300, -300);
        _web.Play(Served, 5);

        Assert.Equal(cause, Assert.Single(_web.Incidents()).Cause.Code);
    }

    [Fact]
    public void A_first_start_and_a_stop_on_purpose_are_no_outage_but_a_start_that_does_not_come_is()
    {
        var disabled = Stopped with { Topology = Served.Topology with { Groups = [Served.Topology.Groups[0] with { Disabled = true }] } };
        _web.Play(Stopped, 90);
        RunAndDisable(90);
        _web.Play(Stopped, 5);
        RunAndDisable(5);
        Assert.Empty(_web.Incidents());
        _web.Play(Stopped, 71);

        Assert.InRange(Assert.Single(_web.Incidents()).DowntimeLowMs!.Value, 10_000, 11_000);

        void RunAndDisable(int seconds)
        {
            _web.Start("lb1", 0);
            _web.Play(Served, 5);
            _web.Tell(new(Signal.Holds, "lb1", "group:vip"), SignalValue.Off, 0, 0);
            _web.Play(disabled, seconds);
        }
    }

    [Theory]
    [InlineData(false, 0, 300)]
    [InlineData(true, 350, 350)]
    public void A_failover_that_no_look_saw_counts_once_for_the_group_and_its_services(bool probed, long low, long high)
    {
        RunOn("lb1");
        PowerLoss("lb1", "lb2", 300);
        if (probed)
            _web.Gap(80, "350.0");
        _web.Play(Moved, 11);

        AssertOneRecord(low, high, probed);
        var cause = Assert.Single(_web.Sum(Http).Outages).Cause;
        Assert.Equal(("node-dead", "Group vip moved from lb1 to lb2."), (cause.MoveCause, cause.Message));
    }

    [Fact]
    public void A_probes_gap_counts_for_its_service_unless_it_is_older_than_the_history()
    {
        _web.Gap(-5_000, "900");
        _web.Play(Served, 10);
        _web.Gap(0, "282");
        _web.Gap(1, "NaN");
        _web.Play(Served, 10);

        Assert.Equal((0, 282), (_web.Sum(Vip).OutageCount, Assert.Single(_web.Sum(Http).Outages).DurationMs));
    }

    [Fact]
    public void A_quiet_subject_is_one_row_that_is_written_once_a_minute()
    {
        _web.Play(Served, 120);
        _web.Writes = 0;
        _web.Play(Served, 180);
        Assert.Equal((2, 6), (_web.Rows, _web.Writes));
    }

    [Fact]
    public void A_power_loss_has_one_range_although_the_status_lags()
    {
        RunOn("lb1");
        _web.Play(Waiting.Without("lb1", "web1"), 3);
        _web.Now -= TimeSpan.FromMilliseconds(1_500);
        PowerLoss("lb1", "lb2", 1_600);
        _web.Now += TimeSpan.FromMilliseconds(1_500);
        _web.Play(Moved, 10);

        AssertOneRecord(0, 1_600);
    }

    [Fact]
    public void The_late_word_of_an_owner_that_was_only_cut_off_rewrites_the_outage()
    {
        RunOn("lb1");
        PowerLoss("lb1", "lb2", 2_100);
        _web.Play(Moved, 600);
        _web.Restart();
        _web.Play(Moved, 5);
        _web.Leave("lb1", -605_044, -605_044);
        _web.Play(Moved, 5);

        AssertOneRecord(44, 44);
    }

    [Fact]
    public void A_restart_of_the_portal_and_facts_that_leave_its_memory_change_no_outage()
    {
        _web = new() { HeldEvents = 12 };
        RunOn("lb1");
        foreach (var round in Enumerable.Range(0, 8))
        {
            PowerLoss(round % 2 == 0 ? "lb1" : "lb2", round % 2 == 0 ? "lb2" : "lb1", 2_100);
            _web.Play(round % 2 == 0 ? Moved : Served, 40);
            if (round % 3 == 0)
                _web.Restart();
            _web.Play(round % 2 == 0 ? Moved : Served, 2);
        }

        Assert.Equal(Enumerable.Repeat<long?>(2_100, 8), _web.Incidents().Select(one => one.DowntimeMs));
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
        var started = ProbeWitness.Note(new() { Sequence = 1, Order = 1, At = _web.Now, Kind = EventKind.GroupStarted, Data = data },
            [new() { Name = "client", ReportedAt = _web.Now.AddSeconds(-silentSeconds), Report = report }], TimeSpan.Zero);
        _web.Happen(-100, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        _web.Happen(0, "lb2", started.Kind, [.. started.Data.Select(one => (one.Key, one.Value))]);
        _web.Leave("lb1", -2_100, 0);
        _web.Tell(new(Signal.Holds, "lb2", "group:vip"), SignalValue.Good, 0, 0);
        _web.Play(Moved, 10);

        AssertOneRecord(0, measured ? 0 : 2_100, measured);
    }

    [Fact]
    public void Two_overloaded_minutes_are_one_incident_and_a_failback_is_counted_apart()
    {
        _web.Start("lb2", 0);
        _web.Play(Moved, 20);
        for (var gap = 0; gap < 70; gap++)
        {
            _web.Gap(0, "200");
            _web.Play(Moved, 2);
        }

        _web.Happen(-5, "lb2", EventKind.OrderGiven, ("group", "vip"), ("reason", "stop"), ("cause", OrderCause.Failback));
        _web.Happen(-5, "lb2", EventKind.GroupStopping, ("group", "vip"));
        _web.Leave("lb2", -5, -5);
        _web.Start("lb1", 0);
        _web.Play(Served, 5);
        Assert.Equal([(true, 1, 5L), (false, 70, 14_000L)], _web.Incidents().Select(one => (one.Planned, one.Gaps, one.DowntimeMs ?? 0)));
        Assert.Equal((2, 1), (_web.Sum(Http).OutageCount, _web.Sum(Http).PlannedCount));
    }

    [Fact]
    public void A_service_that_is_down_for_long_hides_no_failover()
    {
        RunOn("lb1");
        var service = Served.Topology.VirtualServices[0];
        _web.Play(Served.With("lb1", r => r.Directing(service, "192.0.2.21:80", "192.0.2.22:80")), 60);
        PowerLoss("lb1", "lb2", 2_100);
        _web.Play(Moved.With("lb2", r => r.Directing(service, "192.0.2.21:80", "192.0.2.22:80")), 60);
        Assert.Equal([OutageCause.Failover, ProblemCode.ServiceDead], _web.Incidents().Select(one => one.Cause.Code));
    }

    [Fact]
    public void A_gap_just_after_the_first_start_is_no_incident()
    {
        _web.Start("lb1", 0);
        _web.Gap(2_500, "175");
        _web.Play(Served, 10);
        Assert.Empty(_web.Incidents());
    }

    [Fact]
    public void Faults_in_quick_succession_each_count_once_and_keep_their_cause()
    {
        RunOn("lb1");
        foreach (var (from, to, status) in new[] { ("lb1", "lb2", Moved), ("lb2", "lb1", Served) })
        {
            PowerLoss(from, to, 2_100);
            _web.Happen(5_000, to, EventKind.NodeUp, ("peer", from));
            _web.Play(status, 20);
            _web.Gap(0, "200");
            _web.Happen(500, to, EventKind.CheckFailed, ("service", "http"), ("server", "192.0.2.21:80"), ("detail", "connection refused"));
            _web.Play(status, 20);
        }

        Assert.Equal(["server-down 200", "failover 2100", "server-down 200", "failover 2100"],
            _web.Incidents().Select(one => $"{one.Cause.Code} {one.DowntimeMs}"));
    }

    [Theory]
    [InlineData(15)]
    [InlineData(25)]
    public void An_outage_of_the_group_after_gaps_of_its_service_is_listed_once(int pause)
    {
        RunOn("lb1");
        foreach (var seconds in new[] { 20, 20, pause })
        {
            _web.Gap(0, "200");
            _web.Play(Served, seconds);
        }

        _web.Play(Waiting.Without("lb1", "web1"), 11);
        _web.Play(Served, 5);

        Assert.Equal(["group-down 8000", "probe 600"], _web.Incidents().Select(one => $"{one.Cause.Code} {one.DowntimeLowMs}"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(400)]
    public void A_probes_next_gap_is_not_added_to_the_failover(int pauseMs)
    {
        RunOn("lb1");
        PowerLoss("lb1", "lb2", 2_100);
        _web.Gap(10, "1900");
        _web.Gap(510 + pauseMs, "500");
        _web.Play(Moved, 10);

        Assert.Equal(1_900, Assert.Single(_web.Incidents(), one => one.FailoverId is not null).DowntimeMs);
        Assert.Equal(2_400, _web.Sum(Http).Total.OutageMs);
    }

    [Fact]
    public void A_failover_is_listed_with_its_downtime_before_it_is_stored()
    {
        RunOn("lb1");
        PowerLoss("lb1", "lb2", 2_100);
        _web.Now += TimeSpan.FromMilliseconds(100);
        Assert.True(_web.Incidents() is [{ DowntimeMs: 2_100, FailoverId: not null }]);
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
            new(_web.Now.AddSeconds(from), new(code, "")) { EndedAt = _web.Now.AddSeconds(to), Services = [service] };
    }

    [Fact]
    public void A_planned_move_that_lost_nothing_is_counted_as_in_the_list()
    {
        _web.Start("lb2", 0);
        _web.Play(Moved, 20);
        _web.Happen(-5, "lb2", EventKind.GroupStopping, ("group", "vip"));
        _web.Leave("lb2", -5, -4);
        _web.Happen(0, "lb1", EventKind.GroupStarted, ("group", "vip"), (ProbeWitness.ProbedMs, "60000"));
        _web.Tell(new(Signal.Holds, "lb1", "group:vip"), SignalValue.Good, 0, 0);
        _web.Play(Served, 5);

        Assert.True(Assert.Single(_web.Incidents()) is { Planned: true, DowntimeMs: 0 });
        Assert.Equal(1, _web.Sum(Http).PlannedCount);
    }

    private void RunOn(string node)
    {
        _web.Start(node, 0);
        _web.Play(Served, 20);
    }

    /// <summary>The takeover is now.</summary>
    private void PowerLoss(string from, string to, int silentMs)
    {
        _web.Happen(-100, to, EventKind.NodeDead, ("peer", from), ("sinceMs", $"{silentMs - 100}"));
        _web.Start(to, 0);
        _web.Leave(from, -silentMs, 50);
    }

    private void AssertOneRecord(long low, long high, bool measured = false)
    {
        var story = _web.History.Failovers(most: 1, _web.Now)[0];
        var incident = Assert.Single(_web.Incidents());
        Assert.Equal((low, high, high), (story.DowntimeLowMs, story.DowntimeHighMs, (long?)story.DowntimeMs));
        Assert.Equal((low, high, high), (incident.DowntimeLowMs, incident.DowntimeHighMs, incident.DowntimeMs));
        Assert.Equal((measured, measured), (story.ClientGapMs is not null, incident.Measured));
        Assert.Equal((story.Cause, story.DowntimeBound), (incident.Cause.MoveCause, incident.DowntimeBound));
        Assert.Equal((story.Id, "vip", "http"), (incident.FailoverId!.Value, incident.Groups.Single(), incident.Services.Single()));
        Assert.All([_web.Sum(Vip), _web.Sum(Http)], sum =>
            Assert.Equal((high, high), (sum.Total.OutageMs, sum.Outages.Sum(one => one.DurationMs))));
    }
}
