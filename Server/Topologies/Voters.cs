using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>
/// Who votes, and what counts as a quorum, may change once at a time. Majorities of the old and the new voters overlap; those of three generations need not, and a node
/// that still holds the first would make a quorum of its own.
/// </summary>
public static class Voters
{
    /// <summary>The nodes whose agents may not know yet who votes now.</summary>
    public static IReadOnlyList<string> Behind(ClusterHead head, ClusterStatus status)
    {
        // A picture from before the change does not show whom it sent away.
        return status.Cluster.Revision < head.VotersSince
            ? [.. head.Topology.Nodes.Select(n => n.Name)]
            : [.. status.Nodes.Where(n => n.Enrolled && (n.Report?.RevisionNumber ?? 0) < head.VotersSince).Select(n => n.Name), .. status.Leaving];
    }

    /// <summary>Why a change of voters has to wait; null: it need not.</summary>
    /// <param name="previous">The topology before the last change of voters. A return to its voters adds no third generation.</param>
    public static PortalError? Refusal(ClusterHead head, ClusterTopology after, ClusterStatus status, ClusterTopology? previous = null)
    {
        return VoterSet.Differs(head.Topology, after) && (previous is null || VoterSet.Differs(previous, after))
            && Behind(head, status) is { Count: > 0 } behind
            ? PortalError.Of(Codes.Conflict, $"Revision {head.VotersSince} changed the voters, and {string.Join(", ", behind)} may not have it yet. A second change of voters could cause split-brain. "
                + $"Wait until every agent has reported that revision; revoke the agent of a node that is gone for good.")
            : null;
    }
}
