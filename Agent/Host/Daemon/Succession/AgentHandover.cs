using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Succession;

/// <summary>What one process of the agent hands to the next. All else is on disk or in the kernel.</summary>
/// <param name="Process">The id of the process that gives its place.</param>
/// <param name="Revision">The revision that it held; 0: none.</param>
/// <param name="Node">Null: it took no part in the cluster.</param>
public sealed record AgentHandover(int Process, long Revision, NodeHandover? Node)
{
    /// <value>Null from 0.2.0 and earlier.</value>
    public StoredState? Stored { get; init; }

    /// <value>Events that are not on disk yet.</value>
    public IReadOnlyList<NodeEvent>? Events { get; init; }

    /// <summary>The process held this revision. A restored state directory can have another one under the same number.</summary>
    internal bool Held(RevisionEnvelope revision) =>
        Revision == revision.Number && Stored?.Summary.StartsWith(revision.Hash, StringComparison.Ordinal) != false;
}
