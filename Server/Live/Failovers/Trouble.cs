using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>Why a group moved, and the first sign of it.</summary>
/// <param name="Cause">As in <see cref="FailoverStory.Cause"/>.</param>
/// <param name="At">Index into the history.</param>
internal sealed record Trouble(string Cause, int At)
{
    /// <summary>The owner was shut down, and so was the node that runs the group next.</summary>
    public const string Shutdown = "shutdown";

    /// <summary>One heartbeat that is late makes no story; two do.</summary>
    private const int MissedInARow = 2;

    /// <summary>A command or failure that is older when the group leaves its node is not where that move began.</summary>
    private const long LongestLeadMicroseconds = 60_000_000;

    /// <summary>
    /// The coordinator names the cause in its order. The other events only date it, except for the orders of agents before 0.3.0 and
    /// for what the coordinator cannot know. Null: nothing has happened (for a move that may be to come).
    /// </summary>
    public static Trouble? Of(
        string group, Move move, IReadOnlyList<ClusterEvent> history, Presence presence, ClusterTopology topology, long now)
    {
        var from = move.From;
        var before = Before(move, history);
        // The members stop sending to a removed node before it learns of its removal, so it declares them dead.
        bool Counts(ClusterEvent e) => (e.Node == move.To || topology.Nodes.Any(n => n.Name == e.Node)) && presence.IsCredible(e);
        var left = Departure(group, from, before, history);
        var lead = Lead(before.Start.Value, left, history, now);
        Trouble? Sign(string cause) => cause switch
        {
            OrderCause.NodeLost => Dead(from, before, history, Counts),
            OrderCause.Standby => First(cause, lead..left, history, e =>
                (e.Kind == EventKind.StandbySet && e.Node == from) || (IsAction(e, OperationKind.Standby) && e.Said("target") == from)),
            OrderCause.Move => First(cause, lead..left, history, e => IsAction(e, OperationKind.Move) && e.Said("group") == group),
            OrderCause.ResourceFailed => First(cause, lead..before.End, history, e => e.Is(EventKind.GroupFailed, "group", group)),
            _ => null,
        };

        if (ShutDown(group, move, history) is { } off)
            return off;

        // A dying node can still report a failure, such as the loss of a link. The move then waited for its death, not for that.
        if (history.Take(before).Any(e => e.Is(EventKind.OrderGiven, "group", group) && e.Said("cause") == OrderCause.NodeLost)
            && (Sign(OrderCause.NodeLost) ?? Rebooted(group, from, before, history, Counts)) is { } dead)
            return dead;
        if (Ordered(group, from, before, history) is { } ordered)
            return Sign(ordered.Cause) ?? ordered with { At = Math.Min(ordered.At, left) };
        return Sign(OrderCause.NodeLost) ?? Sign(OrderCause.Standby) ?? Sign(OrderCause.Move) ?? Sign(OrderCause.ResourceFailed)
            ?? LeaseLost(group, from, lead..before.End, history)
            ?? First(OperationKind.Restart, lead..left, history, e => IsAction(e, OperationKind.Restart) && e.Said("group") == group)
            ?? Rebooted(group, from, before, history, Counts)
            ?? Planned(group, move, before, history, topology)
            ?? (move.To is not null ? Unexplained(move) : Silent(from, before, history, Counts, topology, now));
    }

    /// <summary>From the group's stop, if the next owner's agent started only after the former one's had stopped.</summary>
    private static Trouble? ShutDown(string group, Move move, IReadOnlyList<ClusterEvent> history)
    {
        var range = move.Floor..(move.Started ?? move.Begin);
        var stop = First(Shutdown, range, history, e => e.Node == move.From && e.Is(EventKind.GroupStopping, "group", group));
        if (stop is null || Ordered(group, move.From, range, history)?.Cause is OrderCause.Topology or OrderCause.ResourceFailed)
            return null;
        var after = history.Take(stop.At..range.End).SkipWhile(e => e.Node != move.From
            || !(e.Said("reason") == "agent-stopping" || (e.Kind == EventKind.AgentStopped && e.Said("reason") != "replaced")));
        return after.Any(e => e.Kind == EventKind.AgentStarted && e.Node == move.To) ? stop : null;
    }

    private static bool IsAction(ClusterEvent e, string verb) => e.Is(EventKind.OperatorAction, "verb", verb);

    /// <summary>A coordinator that has restarted knows of no previous owner, and none knows why an owner stopped by itself.</summary>
    private static Trouble? Ordered(string group, string? from, Range range, IReadOnlyList<ClusterEvent> history) =>
        First("", range, history, e => e.Is(EventKind.OrderGiven, "group", group) && e.Said("cause") is { Length: > 0 } cause
            && cause != OrderCause.Duplicate) is { } order
        && history[order.At].Said("cause") is { } named and not OrderCause.Stopped && (named != OrderCause.FirstStart || from is null)
            ? order with { Cause = named }
            : null;

    /// <summary>The index at which the group began to leave its node; the range's end if it has not, or not visibly.</summary>
    private static int Departure(string group, string? from, Range range, IReadOnlyList<ClusterEvent> history) =>
        First("", range, history, e => IsLeaseLost(e, group, from)
            || (e.Is(EventKind.OrderGiven, "group", group) && e.Said("reason") != "adopt")
            || (e.Is(EventKind.GroupStopping, "group", group) && e.Node == from))?.At ?? range.End.Value;

    /// <summary>The first index whose event is recent enough to have led to the departure.</summary>
    private static int Lead(int floor, int departure, IReadOnlyList<ClusterEvent> history, long now)
    {
        var (first, oldest) = (departure, (departure < history.Count ? history[departure].Order : now) - LongestLeadMicroseconds);
        while (first > floor && history[first - 1].Order >= oldest)
            first--;
        return first;
    }

    private static bool IsLeaseLost(ClusterEvent e, string group, string? node) =>
        e.Kind == EventKind.LeaseLost && e.Node == node && e.List("groups").Contains(group, StringComparer.Ordinal);

    /// <summary>The lease ends a moment before the node notices that it has lost quorum.</summary>
    private static Trouble? LeaseLost(string group, string? from, Range range, IReadOnlyList<ClusterEvent> history) =>
        First("lease-lost", range, history, e => IsLeaseLost(e, group, from)) is not { } lost ? null
        : history.Take(range).Any(e => e.Kind == EventKind.QuorumLost && e.Node == from) ? lost with { Cause = "quorum-lost" }
        : lost;

    /// <summary>A group that starts where it runs, without having stopped, has only gained a resource.</summary>
    private static Trouble? Unexplained(Move move) => move.From == move.To ? null : new(move.From is null ? "start" : "move", move.Begin);

    /// <summary>Between the previous start and this one.</summary>
    private static Range Before(Move move, IReadOnlyList<ClusterEvent> history) => move.Floor..Math.Min(move.Begin, history.Count);

    private static Trouble? First(string cause, Range range, IReadOnlyList<ClusterEvent> history, Func<ClusterEvent, bool> matches)
    {
        for (var i = range.Start.Value; i < range.End.Value; i++)
        {
            if (matches(history[i]))
                return new(cause, i);
        }

        return null;
    }

    /// <summary>Nodes said that it is dead, and it was not heard again: from the first heartbeat missed in that silence.</summary>
    private static Trouble? Dead(string? node, Range range, IReadOnlyList<ClusterEvent> history, Func<ClusterEvent, bool> counts)
    {
        var since = SinceLastUp(node, range, history);
        return First("node-dead", since, history, e => e.Is(EventKind.NodeDead, "peer", node) && counts(e)) is { } dead
            ? dead with { At = FirstMissed(node, since.Start.Value, dead.At, history, counts) }
            : null;
    }

    /// <summary>The owner never stopped the group, and is back by the time a new coordinator starts it: after a power loss.</summary>
    private static Trouble? Rebooted(
        string group, string? from, Range range, IReadOnlyList<ClusterEvent> history, Func<ClusterEvent, bool> counts)
    {
        if (from is null || history.Take(range).Any(e => e.Is(EventKind.GroupStopping, "group", group) && e.Node == from))
            return null;
        var order = First(OrderCause.NodeLost, range, history, e =>
            e.Is(EventKind.OrderGiven, "group", group) && e.Said("cause") is OrderCause.FirstStart or OrderCause.NodeLost);
        var death = Enumerable.Range(range.Start.Value, range.End.Value - range.Start.Value)
            .LastOrDefault(i => history[i].Is(EventKind.NodeDead, "peer", from) && counts(history[i]), -1);
        return order is null || death < 0 ? order : Dead(from, range.Start..(death + 1), history, counts);
    }

    /// <summary>Not yet dead, but silent just now.</summary>
    private static Trouble? Silent(
        string? node, Range range, IReadOnlyList<ClusterEvent> history, Func<ClusterEvent, bool> counts, ClusterTopology topology, long now)
    {
        var since = SinceLastUp(node, range, history);
        for (var i = since.End.Value - 1; i >= since.Start.Value; i--)
        {
            if (!history[i].Is(EventKind.HeartbeatMissed, "peer", node) || history[i].Number("count") < MissedInARow || !counts(history[i]))
                continue;
            var old = now - history[i].Order > (topology.Timing.DeadtimeMs + 1_000) * 1_000L;
            return old ? null : new("node-dead", FirstMissed(node, since.Start.Value, i, history, counts));
        }

        return null;
    }

    private static Range SinceLastUp(string? node, Range range, IReadOnlyList<ClusterEvent> history)
    {
        for (var i = range.End.Value - 1; i >= range.Start.Value; i--)
        {
            if (history[i].Is(EventKind.NodeUp, "peer", node))
                return (i + 1)..range.End;
        }

        return range;
    }

    /// <summary>Each observer counts from 1: the earliest "1" of the last run of each.</summary>
    private static int FirstMissed(string? node, int floor, int from, IReadOnlyList<ClusterEvent> history, Func<ClusterEvent, bool> counts)
    {
        var first = from;
        var done = new HashSet<string>(StringComparer.Ordinal);
        for (var i = from; i >= floor; i--)
        {
            if (!history[i].Is(EventKind.HeartbeatMissed, "peer", node) || done.Contains(history[i].Node) || !counts(history[i]))
                continue;
            first = i;
            if (history[i].Number("count") <= 1)
                done.Add(history[i].Node);
        }

        return first;
    }

    private static Trouble? Planned(string group, Move move, Range range, IReadOnlyList<ClusterEvent> history, ClusterTopology topology)
    {
        var sign = First("move", range, history, e =>
            (e.Is(EventKind.OrderGiven, "group", group) && e.Said("reason") != "adopt") || (e.Is(EventKind.GroupStopping, "group", group) && e.Node == move.From));
        if (sign is null)
            return null;
        if (move.From is null)
            return sign with { Cause = "start" };
        var condition = history.Take(range).LastOrDefault(e => e.Node == move.From
            && e.Kind is EventKind.ConditionFailed or EventKind.ConditionRecovered
            && e.List("group").Contains(group, StringComparer.Ordinal));
        if (condition?.Kind == EventKind.ConditionFailed)
            return sign with { Cause = "condition" };
        var declared = topology.Groups.FirstOrDefault(g => g.Name == group);
        var isPreferred = declared is not null && move.To == ClusterJudge.Preferred(topology, declared);
        return move.To is not null && move.To != move.From && isPreferred ? sign with { Cause = "failback" } : sign;
    }
}
