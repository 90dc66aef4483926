using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>Events that one speaker hands in for one cluster, in their order.</summary>
/// <param name="Agent">Null for the portal's own events.</param>
public sealed record EventBatch(Guid ClusterId, string Cluster, Guid? Agent, string Node, IReadOnlyList<NodeEvent> Events)
{
    /// <value>Selects the events to send as alerts. They are marked in the insert, so that no restart loses one.</value>
    public Func<NodeEvent, bool> IsAlert { get; init; } = static _ => false;
}
