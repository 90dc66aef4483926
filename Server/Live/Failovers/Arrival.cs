using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>A start of a group, with the move that it ended.</summary>
/// <param name="Turn">How many earlier starts of this group were asked about with it.</param>
/// <param name="IsFault">The group was down before the cluster decided to move it.</param>
/// <param name="DowntimeMs">A probe's measurement, or else from the fault or the stop until the start; null if neither is known.</param>
internal sealed record Arrival(ClusterEvent Started, int Turn, FailoverStory Story, bool IsFault, double? DowntimeMs)
{
    /// <value>The end of the gap that a probe measured; null: there is none.</value>
    public ClusterEvent? GapEnded { get; init; }

    /// <value>The condition that had failed on the former owner, if that is the cause.</value>
    public ClusterEvent? FailedCondition { get; init; }

    /// <summary>Oldest first. Clones do not move, and are left out.</summary>
    public static IEnumerable<Arrival> Of(IReadOnlyList<ClusterEvent> starts, IReadOnlyList<ClusterEvent> events, ClusterTopology topology)
    {
        ClusterEvent[] history = [.. events.UnionBy(starts, e => e.Id).OrderBy(e => e.Order).ThenBy(e => e.Id)];
        var (presence, found) = (new Presence(history, topology), new List<Arrival>());
        var asked = starts.ToLookup(e => e.Said("group"), e => e.Id, StringComparer.Ordinal);
        foreach (var group in topology.Groups.Where(g => !g.OnEveryMember && asked.Contains(g.Name)))
        {
            var (moves, turn) = (Move.Of(group.Name, history), 0);
            foreach (var (i, move) in moves.Select(m => m with { From = m.From ?? FormerOwner(group.Name, history[..m.Begin]) }).Index())
            {
                if (move.Started is not { } at || !asked[group.Name].Contains(history[at].Id)
                    || Trouble.Of(group.Name, move, history, presence, topology, history[^1].Order) is not { } trouble)
                    continue;
                var end = i + 1 < moves.Count ? moves[i + 1].Begin : history.Length;
                var arrival = Of(new Scene(group, move, trouble, history, end, topology) { Presence = presence }, history[at], turn++);

                // After a failed start elsewhere, the story covers only the last part of the outage.
                found.Add(i > 0 && moves[i - 1].Started is null ? arrival with { DowntimeMs = arrival.Story.ClientGapMs } : arrival);
            }
        }

        return found.OrderBy(arrival => arrival.Started.Order);
    }

    /// <summary>For a group that has run for so long that its previous start is no longer in the history.</summary>
    private static string? FormerOwner(string group, ClusterEvent[] before)
    {
        if (Array.FindLast(before, e => e.Is(EventKind.GroupStopping, "group", group)) is { } stop)
            return stop.Node;
        var order = Array.FindLast(before, e => e.Is(EventKind.OrderGiven, "group", group));
        var dead = before.Where(e => e.Kind is EventKind.NodeDead or EventKind.NodeUp && e.Node == order?.Node)
            .GroupBy(e => e.Said("peer"), StringComparer.Ordinal).Where(peer => peer.Last().Kind == EventKind.NodeDead).ToList();
        return order?.Said("cause") != OrderCause.FirstStart && dead is [var only] ? only.Key : null;
    }

    private static Arrival Of(Scene scene, ClusterEvent started, int turn)
    {
        var story = FailoverStories.Tell(scene, scene.History[^1].Order);
        var isFault = story.Cause is OrderCause.NodeLost or OrderCause.ResourceFailed or EventKind.LeaseLost or EventKind.QuorumLost;
        var own = scene.Since.TakeWhile(e => e.Id != started.Id).Where(e => e.Said("group") == story.Group).ToList();
        var stop = own.Exists(e => e.Kind == EventKind.MigrationDone) ? null : own.Find(e => e.Kind == EventKind.GroupStopping);
        double? downSince = isFault && story.From is not null ? 0 : stop is null ? null : scene.Ms(stop);
        return new(started, turn, story, isFault, story.ClientGapMs ?? (scene.Ms(started) - downSince))
        {
            GapEnded = scene.GapEnded,
            FailedCondition = story.Cause != OrderCause.Condition ? null : scene.History.Take(scene.Move.Floor..scene.Move.Begin)
                .LastOrDefault(e => e.Kind == EventKind.ConditionFailed && e.Node == story.From
                    && e.List("group").Contains(story.Group, StringComparer.Ordinal)),
        };
    }
}
