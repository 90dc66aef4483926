using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The VIP goes from lb1 to lb2 and, half a minute later, back.</summary>
public sealed class MemberFailoversTests
{
    private static readonly ClusterEvent[] OfFirst =
        [Holds("lb1", true, atMs: 1_000), Holds("lb1", false, atMs: 60_000), Holds("lb1", true, atMs: 90_050)];

    [Fact]
    public void With_all_facts_both_moves_are_listed()
    {
        var moves = MovesWith(Holds("lb2", true, atMs: 60_050), Holds("lb2", false, atMs: 90_000));

        Assert.Equal([("lb2", "lb1"), ("lb1", "lb2")], moves.Select(move => (move.From, move.To)));
    }

    [Fact]
    public void The_time_in_which_a_missing_node_served_is_no_outage() => Assert.Empty(MovesWith());

    [Fact]
    public void Nor_is_it_one_after_that_node_has_returned_without_its_older_events() =>
        Assert.Empty(MovesWith(Event("lb2", atMs: 120_000, EventKind.AgentStarted)));

    [Fact]
    public void It_is_one_if_the_record_of_the_other_node_reaches_back()
    {
        var move = Assert.Single(MovesWith(Event("lb2", atMs: 500, EventKind.AgentStarted)));

        Assert.InRange(move.DowntimeLowMs!.Value, 30_000, 30_100);
    }

    [Theory]
    [InlineData(OrderCause.Condition, 1)]
    [InlineData(OrderCause.Move, 0)]
    public void A_node_that_joined_later_hides_no_move_that_was_ordered_for_its_fault(string cause, int listed)
    {
        var pair = Samples.Topology("web");
        var grown = pair with
        {
            Nodes = [.. pair.Nodes, pair.Nodes[1] with { Name = "lb3" }],
            Groups = [pair.Groups[0] with { PreferredOnly = false }],
        };
        var check = new SignalKey(Signal.Works, "lb1", Subjects.Group("vip"), SignalKey.Condition + "check");
        ClusterEvent[] events =
        [
            Holds("lb1", true, atMs: 1_000),
            Event("lb1", 60_000, EventKind.SignalChanged, PlayedFacts.Of(check, SignalValue.Bad, 55_000_000, 60_000_000)),
            Holds("lb1", false, atMs: 60_010),
            Event("lb1", 70_020, EventKind.OrderGiven, ("group", "vip"), ("target", "lb2"), ("cause", cause)),
            Holds("lb2", true, atMs: 70_050),
            Event("lb3", 120_000, EventKind.AgentStarted),
        ];

        Assert.Equal(listed, MemberFailovers.Of(events, grown).Count);
    }

    private static List<FailoverStory> MovesWith(params ClusterEvent[] ofSecond) =>
        MemberFailovers.Of([.. OfFirst, .. ofSecond], Samples.Topology("web"));

    private static ClusterEvent Holds(string node, bool holds, long atMs) =>
        Event(node, atMs, EventKind.SignalChanged, PlayedFacts.Holds(node, "vip", holds, (atMs - 1) * 1_000, atMs * 1_000));

    private static ClusterEvent Event(string node, long atMs, string kind, params (string Name, string Value)[] data) =>
        new(atMs, "web", node, atMs * 1_000, DateTimeOffset.UnixEpoch.AddMilliseconds(atMs), kind, EventSeverity.Info,
            data.ToDictionary(one => one.Name, one => one.Value));
}
