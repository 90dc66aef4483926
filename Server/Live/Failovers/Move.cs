using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>A group's way from one owner to the next, with any failed starts on it, as indices into the cluster's history.</summary>
/// <param name="Floor">The first event after the group was last known to run.</param>
/// <param name="Begin">Its starting; the history's length while nobody has begun.</param>
/// <param name="Started">Null: not yet.</param>
/// <param name="From">Who ran it before; null: nobody that we know of.</param>
/// <param name="To">Null: not decided yet.</param>
internal sealed record Move(int Floor, int Begin, int? Started, string? From, string? To)
{
    /// <summary>Every start of the group, oldest first, and one that may be to come.</summary>
    public static IReadOnlyList<Move> Of(Group group, IReadOnlyList<ClusterEvent> history, Reboots reboots)
    {
        // A new agent adopts running programs, but has to start VIPs again.
        var hasVips = group.Resources.Any(resource => resource is IpResource);
        var moves = new List<Move>();
        var next = After(-1, owner: null);
        var hasStopped = false;
        var notRunning = new HashSet<string?>(StringComparer.Ordinal);
        foreach (var (i, e) in history.Index().Where(one => Matters(one.Item)))
        {
            switch (e.Kind)
            {
                case EventKind.OrderGiven when e.Said("reason") == "adopt" && next.To is null:
                    if (hasStopped && notRunning.Contains(e.Said("target")))
                        break; // the coordinator has not heard of the stop yet, or only a part of the group is left there
                    next = After(i, e.Said("target") ?? next.From);
                    hasStopped = false;
                    break;
                case EventKind.GroupStarting:
                    next = next with { Begin = i, To = e.Node };
                    break;
                case EventKind.GroupStarted:
                    moves.Add(next with { Begin = next.To == e.Node ? next.Begin : i, Started = i, To = e.Node });
                    next = After(i, e.Node);
                    notRunning.Remove(e.Node);
                    hasStopped = false;
                    break;
                case EventKind.GroupStopping or EventKind.GroupRestarting or EventKind.GroupFailed or EventKind.AgentStarted
                    or EventKind.GroupInterrupted or EventKind.GroupHeld:
                    if (e.Kind != EventKind.GroupFailed)
                        notRunning.Add(e.Node);
                    hasStopped |= e.Node == next.From && e.Kind != EventKind.GroupFailed;
                    if (e.Node == next.To)
                        next = next with { Begin = history.Count, To = null };
                    break;
            }
        }

        moves.Add(next);
        if (moves[0] is { From: null } first)
            moves[0] = first with { From = FormerOwner(group.Name, [.. history.Take(first.Begin)]) };
        return moves;

        bool Matters(ClusterEvent e) => e.Kind switch
        {
            EventKind.AgentStarted => hasVips && reboots.Includes(e),
            EventKind.GroupHeld => hasVips && e.Said("group") == group.Name,
            EventKind.OrderGiven or EventKind.GroupStarting or EventKind.GroupStarted or EventKind.GroupStopping
                or EventKind.GroupRestarting or EventKind.GroupInterrupted or EventKind.GroupFailed => e.Said("group") == group.Name,
            _ => false,
        };

        Move After(int index, string? owner) => new(index + 1, history.Count, Started: null, owner, To: null);
    }

    /// <summary>For a group that has run for so long that its previous start is no longer in the history.</summary>
    private static string? FormerOwner(string group, ClusterEvent[] before)
    {
        before = [.. before.TakeWhile(e => !e.Is(EventKind.GroupStarting, "group", group))];
        if (Array.FindLast(before, e => e.Kind is EventKind.GroupStopping or EventKind.GroupHeld && e.Said("group") == group) is { } stop)
            return stop.Node;
        var order = Array.FindLast(before, e => e.Is(EventKind.OrderGiven, "group", group));
        if (order is null || order.Said("cause") == OrderCause.FirstStart)
            return null;
        if (order.Said("reason") == "stop" && order.Said("cause") is null)
            return null; // a group that has never run gets this order too
        var dead = before.Where(e => e.Kind is EventKind.NodeDead or EventKind.NodeUp && e.Node == order.Node)
            .GroupBy(e => e.Said("peer"), StringComparer.Ordinal).Where(peer => peer.Last().Kind == EventKind.NodeDead).ToList();
        return dead is [var only] ? only.Key : null;
    }
}
