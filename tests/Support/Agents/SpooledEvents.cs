using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Tests.Support;

public static class SpooledEvents
{
    /// <summary>The events on disk. <see cref="EventLog.Batch"/> alone returns none while a slow write is under way.</summary>
    public static IReadOnlyList<NodeEvent> Spooled(this EventLog log)
    {
        IReadOnlyList<NodeEvent> events = [];
        Wait.Until(() => (events = log.Batch(1_000, 1_000_000)).Count > 0 || log.Pending == 0, "the spool can be read");
        return events;
    }
}
