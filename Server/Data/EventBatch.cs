using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>Events that one speaker hands in for one cluster, in their order.</summary>
/// <param name="Agent">Null for the portal's own events.</param>
public sealed record EventBatch(Guid ClusterId, string Cluster, Guid? Agent, string Node, IReadOnlyList<NodeEvent> Events)
{
    /// <value>How far the clock that stamped the events is behind the portal's.</value>
    public TimeSpan Behind { get; init; }
}
