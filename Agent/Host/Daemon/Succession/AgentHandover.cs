using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Succession;

/// <summary>What one process of the agent hands to the next. All else is on disk or in the kernel.</summary>
/// <param name="Process">The id of the process that gives its place.</param>
/// <param name="Revision">The revision that it held; 0: none.</param>
/// <param name="Node">Null: it took no part in the cluster.</param>
public sealed record AgentHandover(int Process, long Revision, NodeHandover? Node)
{
    public StoredState? Stored { get; init; }

    /// <value>Events that are not on disk yet.</value>
    public IReadOnlyList<NodeEvent>? Events { get; init; }
}
