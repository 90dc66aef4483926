using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The starts of agents that inherit no VIP: after a boot, a crash or a stop, but not after a replacement in place.</summary>
internal static class Reboots
{
    public static IEnumerable<ClusterEvent> Among(IEnumerable<ClusterEvent> events)
    {
        var replaced = new HashSet<string>(StringComparer.Ordinal);
        foreach (var e in events)
        {
            if (e.Is(EventKind.AgentStopped, "reason", "replaced"))
                replaced.Add(e.Node);
            else if (e.Kind == EventKind.AgentStarted && !replaced.Remove(e.Node))
                yield return e;
        }
    }
}
