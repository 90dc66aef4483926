using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>A portal and the members of a cluster without one list the same failovers.</summary>
[Trait("Work", "simulation")]
public sealed class FailoverListTests
{
    private const string Pair = """
        A pair.
        2 nodes
        quorum as two nodes
        two halves may run
        failback off
        group web of 192.0.2.1
        power on host1, host2
        after 30 s

        """;

    private const string ThereAndBack = "power off host1\nafter 20 s\npower on host1\nafter 30 s\npower off host2\nafter 20 s";

    [Theory]
    [InlineData("host1", 8)]
    [InlineData("host2", 8)]
    [InlineData("host2", 0)]
    public void A_clock_that_was_wrong_at_boot_changes_neither_the_nodes_nor_the_order(string node, int hoursAhead)
    {
        var history = WatchedHistory.Of(Pair + ThereAndBack);
        var returnedAt = history.Events.FindLast(e => e.Kind == EventKind.AgentStarted)!.Order;
        var events = history.Events.Concat(history.Facts).Select(e => e.Node == node && (node == "host2" || e.Order < returnedAt)
            ? e with { Order = e.Order + (long)TimeSpan.FromHours(hoursAhead).TotalMicroseconds }
            : e).ToList();

        AssertBothList(events, history.Topology, "host2 to host1: node-dead", "host1 to host2: node-dead");
        var starts = events.FindAll(e => e.Kind == EventKind.GroupStarted && e.Id == history.Events.FindLast(IsStart)!.Id);
        var told = Assert.Single(Held(events, history.Topology).Arrivals(starts)).Story;
        Assert.Equal(("host2", "host1"), (told.From, told.To));
        Assert.InRange(told.DowntimeHighMs!.Value, 1_000, 4_000);
    }

    [Fact]
    public void A_group_that_has_left_a_node_with_a_wrong_clock_is_not_still_moving()
    {
        var history = WatchedHistory.Of(Pair + "standby host1\nafter 20 s");
        var ahead = (long)TimeSpan.FromHours(8).TotalMicroseconds;
        var events = history.Events.Concat(history.Facts).Select(e => e.Node == "host1" ? e with { Order = e.Order + ahead } : e).ToList();

        var story = Assert.Single(Held(events, history.Topology).Failovers(most: 20, history.Events[^1].At.AddMinutes(1)));
        Assert.Equal(("host1", "host2", true), (story.From, story.To, story.Finished));
    }

    [Fact]
    public void Moves_whose_events_are_lost_are_listed_from_their_facts()
    {
        var history = WatchedHistory.Of(Pair + ThereAndBack);

        AssertBothList(history.Facts, history.Topology, "host2 to host1: node-dead", "host1 to host2: node-dead");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failover_is_a_planned_incident_only_during_a_drill(bool isDrill)
    {
        var history = WatchedHistory.Of("A trio.\n3 nodes\ngroup web of 192.0.2.1\nstart\nafter 30 s\n"
            + "cut host1 from host2, host3\nafter 9 s");
        var now = history.Events[^1].At.AddSeconds(5);
        var drill = new ClusterOperation
        {
            Id = Guid.Empty,
            Kind = isDrill ? OperationKind.Drill : OperationKind.SelfTest,
            Subject = "Friday",
            By = "admin",
            StartedAt = now.AddSeconds(-20),
            State = OperationState.Running,
        };
        var status = Pictures.Healthy(history.Topology, "host2") with { At = now, Nodes = [], Operations = [drill] };

        var spans = OutageSpans.WithNewest([], history.AsHeld(history.Topology), status);
        Assert.Equal(isDrill, Assert.Single(Incidents.Of(spans[0].KindAndName, spans, now)).Planned);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_start_beside_the_owner_is_no_failover_only_behind_a_silent_switch_port(bool isPortSilent)
    {
        var history = WatchedHistory.Of(Pair + "cut host1 from host2\nafter 20 s\nheal the network\nafter 20 s");
        var stop = history.Events.FindLast(e => e.Kind == EventKind.GroupStopped)!;
        Assert.Equal("host2", stop.Node);
        var silence = history.Events.FindLast(e => e.Kind == EventKind.NodeDead)!.Order;
        var port = new SignalKey(Signal.Works, "host2", Subjects.Group("web"), SignalKey.SwitchPort);
        List<ClusterEvent> events = [.. history.Events, .. history.Facts];
        if (isPortSilent)
            events.AddRange(Told(SignalValue.Doubtful, silence - 3_000_000), Told(SignalValue.Good, stop.Order + 3_000_000));

        AssertBothList(events, history.Topology, isPortSilent ? [] : ["host1 to host2: node-dead"]);

        ClusterEvent Told(SignalValue value, long us) => Event("host2", us, PlayedFacts.Of(port, value, us - 1_000, us));
    }

    [Fact]
    public void Two_moves_within_one_outage_are_two_failovers()
    {
        ClusterEvent[] events =
        [
            Fact("lb1", Signal.Holds, SignalValue.Good, 1),
            Fact("lb2", Signal.Works, SignalValue.Bad, 50), Fact("lb1", Signal.Works, SignalValue.Bad, 60),
            Fact("lb1", Signal.Holds, SignalValue.Bad, 70), Fact("lb2", Signal.Holds, SignalValue.Good, 71),
            Fact("lb2", Signal.Holds, SignalValue.Bad, 80), Fact("lb1", Signal.Holds, SignalValue.Good, 81),
            Fact("lb1", Signal.Works, SignalValue.Good, 90),
        ];

        AssertBothList(events, Samples.Topology("web"), "lb2 to lb1: stopped", "lb1 to lb2: group-failed");
    }

    [Fact]
    public void The_downtime_of_a_move_includes_the_time_in_which_its_owner_did_not_answer()
    {
        ClusterEvent[] events =
        [
            Fact("lb1", Signal.Holds, SignalValue.Good, 1), Fact("lb2", Signal.Answers, SignalValue.Bad, 64),
            Fact("lb1", Signal.Holds, SignalValue.Bad, 70), Fact("lb2", Signal.Holds, SignalValue.Good, 71),
            Fact("lb2", Signal.Answers, SignalValue.Off, 72),
        ];

        var move = Assert.Single(MemberFailovers.Of(events, Samples.Topology("web")));
        Assert.InRange(move.DowntimeHighMs!.Value, 7_000, 7_100);
        Assert.InRange(move.DowntimeLowMs!.Value, 900, 1_000);
    }

    [Fact]
    public void The_downtime_of_a_start_in_place_includes_the_time_in_which_an_observer_missed_its_answers()
    {
        var neighbour = new SignalKey(Signal.Answers, "lb2", Subjects.Group("vip"), "neighbour");
        ClusterEvent[] events =
        [
            Fact("lb1", Signal.Holds, SignalValue.Good, 1),
            Event("lb2", 68_000_000, PlayedFacts.Of(neighbour, SignalValue.Bad, 67_000_000, 68_000_000)),
            Fact("lb1", Signal.Holds, SignalValue.Bad, 70), Fact("lb1", Signal.Holds, SignalValue.Good, 73),
            Event("lb2", 74_000_000, PlayedFacts.Of(neighbour, SignalValue.Good, 73_000_000, 74_000_000)),
        ];

        var start = Assert.Single(MemberFailovers.Of(events, Samples.Topology("web")));
        Assert.InRange(start.DowntimeHighMs!.Value, 6_000, 6_100);
        Assert.InRange(start.DowntimeLowMs!.Value, 2_900, 3_000);
    }

    [Fact]
    public void A_power_loss_before_the_owner_has_stored_its_start_is_one_failover()
    {
        ClusterEvent[] events =
        [
            Fact("lb1", Signal.Holds, SignalValue.Good, 1), Fact("lb1", Signal.Holds, SignalValue.Bad, 30),
            Fact("lb1", Signal.Holds, SignalValue.Good, 31),
            Event("lb1", 90_000_000, PlayedFacts.Holds("lb1", "vip", false, 29_000_000, 90_000_000)),
            Fact("lb1", Signal.Holds, SignalValue.Good, 91), Event("lb2", 1, []),
        ];

        var starts = MemberFailovers.Of(events, Samples.Topology("web"));
        Assert.Equal([60, 1], starts.Select(start => Math.Round(start.DowntimeHighMs!.Value / 1_000.0)));
    }

    [Fact]
    public void A_power_loss_of_all_nodes_is_no_planned_restart()
    {
        var history = WatchedHistory.Of(Pair + "power off host1\npower off host2\nafter 20 s\npower on host1, host2\nafter 30 s");

        AssertBothList([.. history.Events, .. history.Facts], history.Topology, "host1 to host1: node-dead");
    }

    [Theory]
    [InlineData(62, OrderCause.NodeLost)]
    [InlineData(30, OrderCause.Stopped)]
    public void An_owner_whose_agent_starts_after_the_move_was_lost_unless_it_told_its_stop_before(long toldAtSecond, string cause)
    {
        var toldAtUs = toldAtSecond * 1_000_000;
        ClusterEvent[] events =
        [
            Fact("lb1", Signal.Holds, SignalValue.Good, 1), Event("lb2", 1, []), Fact("lb2", Signal.Holds, SignalValue.Good, 60),
            Event("lb1", 61_900_000, []) with { Kind = EventKind.AgentStarted },
            Event("lb1", toldAtUs, PlayedFacts.Holds("lb1", "vip", false, 29_000_000, toldAtUs)),
        ];

        Assert.Equal(cause, Assert.Single(MemberFailovers.Of(events, Samples.Topology("web"))).Cause);
    }

    [Fact]
    public void A_failed_resource_is_named_with_its_error_in_both_modes()
    {
        var history = WatchedHistory.Of(Pair + "the link goes down on host1\nafter 20 s");
        List<ClusterEvent> events = [.. history.Events, .. history.Facts];

        var onNodes = MemberFailovers.Of(events, history.Topology)[0];
        var onPortal = Held([.. events], history.Topology).Failovers(most: 20, history.Events[^1].At)[0];

        Assert.Equal(OrderCause.ResourceFailed, onNodes.Cause);
        Assert.Matches("has failed on host1: .*no carrier", onNodes.ConditionError);
        Assert.Equal((onNodes.Cause, onNodes.ConditionError), (onPortal.Cause, onPortal.ConditionError));
    }

    [Theory]
    [InlineData("the link goes down", "the link is back", "has no carrier")]
    [InlineData("the switch port is silent", "the switch port works again", "nor another node answers there")]
    public void A_lost_link_of_the_last_node_is_no_planned_restart(string fault, string repair, string error)
    {
        var history = WatchedHistory.Of("A trio.\n3 nodes\n2 paths\ngroup web of service httpd, 192.0.2.1\nstart\nafter 30 s\n"
            + $"standby host2\nstandby host3\nafter 5 s\n{fault} on host1\nafter 25 s\n{repair} on host1\nafter 9 s");

        var start = MemberFailovers.WithArrivals([.. history.Events, .. history.Facts], history.Topology).Last();

        Assert.Equal((OrderCause.ResourceFailed, true), (start.Story.Cause, start.WasHeld));
        Assert.EndsWith(error, start.Story.ConditionError, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(90, false)]
    public void A_pause_of_the_network_is_no_planned_restart(int seconds, bool wasHeld)
    {
        var history = WatchedHistory.Of("A trio.\n3 nodes\ngroup web of 192.0.2.1, service httpd\nstart\nafter 30 s\n"
            + $"the switch stops forwarding\nafter {seconds} s\nthe switch forwards for host1, host2, host3\nafter 30 s");

        var start = MemberFailovers.WithArrivals([.. history.Events, .. history.Facts], history.Topology).Last();
        Assert.Equal((EventKind.LeaseLost, wasHeld), (start.Story.Cause, start.WasHeld));
    }

    [Fact]
    public void A_timeline_takes_no_phase_from_the_next_failover()
    {
        var history = WatchedHistory.Of(Pair + "power off host1\npower off host2\nafter 20 s\npower on host1, host2\nafter 30 s\n"
            + "power off host1\nafter 20 s");

        var stories = Held([.. history.Events, .. history.Facts], history.Topology).Failovers(most: 20, history.Events[^1].At);
        Assert.Equal([true, false], stories.Take(2).Select(story => story.Phases.Any(phase => phase.Phase == "detect")));
    }

    [Fact]
    public void A_mute_owner_that_hears_of_its_successor_does_not_make_that_the_former_owner()
    {
        var clock = new ClockReading(ClockReading.PortalPrefix + "played", 0);
        ClusterEvent[] events =
        [
            Fact("lb1", Signal.Holds, SignalValue.Good, 1), Doubt(witness: "lb2", about: "lb1", 62),
            Fact("lb2", Signal.Holds, SignalValue.Good, 63), Doubt(witness: "lb1", about: "lb2", 64),
            Fact("lb1", Signal.Holds, SignalValue.Bad, 85),
        ];

        AssertBothList(events, Samples.Topology("web"), "lb1 to lb2: node-dead");

        ClusterEvent Doubt(string witness, string about, long second)
        {
            var key = new SignalKey(Signal.Holds, about, Subjects.Group("vip"));
            var to = clock.At(second * 1_000_000);
            var data = FactEvent.Particulars([new(key, SignalValue.Good, SignalValue.Doubtful, clock.At(60_000_000), to)], to);
            return Fact(witness, Signal.Holds, SignalValue.Bad, second) with { Data = data.ToDictionary() };
        }
    }

    private static bool IsStart(ClusterEvent e) => e.Kind == EventKind.GroupStarted;

    private static ClusterHistory Held(IReadOnlyList<ClusterEvent> events, ClusterTopology topology) =>
        ClusterHistory.Empty(topology).With(events, held: int.MaxValue);

    private static void AssertBothList(IReadOnlyList<ClusterEvent> events, ClusterTopology topology, params string[] newestFirst)
    {
        var ofPortal = Held(events, topology).Failovers(most: 20, events.Max(e => e.At).AddMinutes(1));
        Assert.Equal(newestFirst, ofPortal.Where(story => story.Cause != OrderCause.FirstStart).Select(Describe));
        Assert.Equal(newestFirst, MemberFailovers.Of(events, topology).Select(Describe));

        static string Describe(FailoverStory story) => $"{story.From} to {story.To}: {story.Cause}";
    }

    private static ClusterEvent Fact(string node, Signal signal, SignalValue value, long second)
    {
        var us = second * 1_000_000;
        var part = signal == Signal.Answers ? SignalKey.Check + "port 80" : "";
        return Event(node, us, PlayedFacts.Of(new(signal, node, Subjects.Group("vip"), part), value, us - 1_000, us));
    }

    private static ClusterEvent Event(string node, long us, (string, string)[] data) =>
        new(us, "web", node, us, DateTimeOffset.UnixEpoch.AddMicroseconds(us), EventKind.SignalChanged, EventSeverity.Info,
            data.ToDictionary());
}
