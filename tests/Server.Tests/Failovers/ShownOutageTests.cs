using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The outages that a node has drawn from the status, in the list of a cluster without a portal.</summary>
public sealed class ShownOutageTests
{
    private static readonly ClockReading Clock = new(ClockReading.PortalPrefix + "played", 0);
    private static readonly SignalKey Served = new(Signal.Served, Node: "", Subjects.Group("vip"));
    private static readonly SignalKey Holds = new(Signal.Holds, "lb1", Subjects.Group("vip"));
    private static readonly SignalKey Check = new(Signal.Answers, "lb2", Subjects.Group("vip"), SignalKey.Check + "port 80");
    private static readonly ClusterEvent[] Started =
        [Told("lb1", Holds, SignalValue.Good, 1, 1), Told("lb2", Check, SignalValue.Good, 1, 2)];

    private static readonly ClusterEvent[] Shown =
        [Told("lb2", Served, SignalValue.Bad, 95, 110), Told("lb2", Served, SignalValue.Good, 125, 135)];

    [Fact]
    public void An_outage_without_a_start_is_listed_with_the_problem_and_the_times_of_the_test()
    {
        ClusterEvent[] test = [Told("lb2", Check, SignalValue.Bad, 100, 102), Told("lb2", Check, SignalValue.Good, 130, 131)];

        var story = Assert.Single(List([.. test, .. Shown]));
        Assert.Equal((null, null, ProblemCode.NotServed, "No answer."), (story.From, story.To, story.Cause, story.ConditionError));
        Assert.Equal((28_000, 31_000, true), (story.DowntimeLowMs, story.DowntimeHighMs, story.Finished));
        Assert.Empty(List(test));
    }

    [Fact]
    public void A_first_test_that_misses_does_not_show_that_the_VIP_was_served_before()
    {
        var story = Assert.Single(List([Told("lb2", Check, SignalValue.Bad, from: null, 105), .. Shown]));

        Assert.Equal(40_000, story.DowntimeHighMs);
    }

    [Fact]
    public void A_start_within_it_keeps_its_cause_and_gets_the_whole_downtime()
    {
        var works = Holds with { Signal = Signal.Works, Part = SignalKey.Condition + "check" };
        ClusterEvent[] restart =
        [
            Told("lb1", works, SignalValue.Bad, 111, 112), Told("lb1", Holds, SignalValue.Bad, 113, 113),
            Told("lb1", works, SignalValue.Good, 114, 114), Told("lb1", Holds, SignalValue.Good, 115, 115),
        ];

        var story = Assert.Single(List([.. restart, .. Shown]));
        Assert.Equal(("lb1", "lb1", OrderCause.Condition, 40_000), (story.From, story.To, story.Cause, story.DowntimeHighMs));
    }

    [Theory]
    [InlineData("lb1", 1)]
    [InlineData("lb2", 0)]
    public void What_one_half_of_a_pair_has_seen_counts_only_if_the_port_of_the_owner_was_silent(string silent, int listed)
    {
        var port = new SignalKey(Signal.Works, silent, Subjects.Group("vip"), SignalKey.SwitchPort);
        ClusterEvent[] events =
        [
            Told("lb2", Served, SignalValue.Bad, 95, 110, isOneSided: true), Shown[1],
            Told(silent, port, SignalValue.Doubtful, 100, 102), Told(silent, port, SignalValue.Good, 130, 131, SignalValue.Doubtful),
        ];

        Assert.Equal(listed, List(events).Count);
    }

    private static List<FailoverStory> List(ClusterEvent[] events) => MemberFailovers.Of([.. Started, .. events], Samples.Topology("web"));

    private static ClusterEvent Told(
        string teller, SignalKey key, SignalValue value, int? from, int to, SignalValue fault = SignalValue.Bad, bool isOneSided = false)
    {
        var former = value == SignalValue.Good ? fault : SignalValue.Good;
        var at = DateTimeOffset.UnixEpoch.AddSeconds(to);
        var fact = new StatusFact(key, former, value, from is { } second ? DateTimeOffset.UnixEpoch.AddSeconds(second) : null, at)
        {
            Cause = key == Served && value == SignalValue.Bad ? new(ProblemCode.NotServed, "No answer.") : null,
            IsOneSided = isOneSided,
        };
        var us = to * 1_000_000L;
        return new(us, "web", teller, us, at, EventKind.SignalChanged, EventSeverity.Debug, fact.Particulars(Clock.At(us), at));
    }
}
