using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>When each node was unresponsive, over the whole history, so that a timeline also shows what failed before it began.</summary>
internal sealed class Presence
{
    private readonly IReadOnlyList<ClusterEvent> _history;
    private readonly Dictionary<string, List<(int At, bool IsSilent)>> _changes = new(StringComparer.Ordinal);
    private readonly ILookup<string, ClusterEvent> _losses;
    private readonly long _togetherMicroseconds;

    public Presence(IReadOnlyList<ClusterEvent> history, ClusterTopology topology)
    {
        (_history, _togetherMicroseconds) = (history, 2_000L * topology.Timing.DeadtimeMs);
        _losses = history.Where(e => e.Kind == EventKind.NodeDead).ToLookup(e => e.Node, StringComparer.Ordinal);
        foreach (var (at, e) in history.Index())
        {
            if (e.Said("peer") is { } peer && (e.Kind == EventKind.NodeUp || (e.Kind == EventKind.NodeDead && IsCredible(e))))
                Note(peer, at, isSilent: e.Kind == EventKind.NodeDead);
            if (e.Kind != EventKind.ViewInstalled || e.List("members") is not [_, ..] members)
                continue;
            foreach (var node in topology.Nodes) // a node that never came up is never declared dead
                Note(node.Name, at, isSilent: !members.Contains(node.Name, StringComparer.Ordinal));
        }
    }

    /// <summary>The changes of a node's state from an index of the history on, and before another.</summary>
    public IEnumerable<(ClusterEvent Event, bool IsSilent)> Changes(string node, int from, int to) =>
        Of(node).Where(change => change.At >= from && change.At < to).Select(change => (_history[change.At], change.IsSilent));

    public bool IsSilentBefore(string node, int at) => Of(node).FindLast(change => change.At < at).IsSilent;

    private List<(int At, bool IsSilent)> Of(string node) => _changes.TryGetValue(node, out var changes) ? changes : _changes[node] = [];

    private void Note(string node, int at, bool isSilent)
    {
        if (Of(node) is var changes && (changes is [.., var last] && last.IsSilent) != isSilent)
            changes.Add((at, isSilent));
    }

    /// <summary>
    /// A partitioned node declares all others dead. Of two nodes that do so to each other, the one that lost more is wrong.
    /// </summary>
    private bool IsCredible(ClusterEvent loss) =>
        LostBy(loss.Said("peer")!, loss) is var theirs
            && (!theirs.Contains(loss.Node) || LostBy(loss.Node, loss).Count <= theirs.Count);

    private HashSet<string?> LostBy(string node, ClusterEvent around) =>
        _losses[node].Where(e => Math.Abs(e.Order - around.Order) <= _togetherMicroseconds).Select(e => e.Said("peer"))
            .ToHashSet(StringComparer.Ordinal);
}
