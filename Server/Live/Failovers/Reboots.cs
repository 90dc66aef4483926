using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The starts of agents that inherit no VIP: after a boot, a crash or a stop, but not after a replacement in place.</summary>
internal sealed class Reboots
{
    private readonly HashSet<long> _ids = [];

    /// <param name="history">All that is known, because a part of it may begin or end in the middle of a replacement.</param>
    public Reboots(IEnumerable<ClusterEvent> history)
    {
        // A node's events are stored in the order in which it wrote them, and a process writes only once it has the place.
        var written = history.Where(e => e.Kind is EventKind.AgentStarted or EventKind.AgentStopped).OrderBy(e => e.Id);
        var latest = new Dictionary<string, ClusterEvent>(StringComparer.Ordinal);
        foreach (var e in written)
        {
            var isInPlace = latest.TryGetValue(e.Node, out var before) && GaveItsPlace(before, e);
            if (e.Kind == EventKind.AgentStarted && !isInPlace)
                _ids.Add(e.Id);
            latest[e.Node] = e;
        }
    }

    public bool Includes(ClusterEvent e) => _ids.Contains(e.Id);

    /// <summary>The next process starts while the former still runs. One that starts afterwards was handed nothing.</summary>
    private static bool GaveItsPlace(ClusterEvent stop, ClusterEvent start) =>
        stop.Is(EventKind.AgentStopped, "reason", "replaced") && start.Order <= stop.Order;
}
