using ClusterPortal.Agent.Core.Editing;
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
        ArgumentNullException.ThrowIfNull(head);
        ArgumentNullException.ThrowIfNull(status);
        // A picture from before the change does not show whom it sent away.
        return status.Cluster.Revision < head.VotersSince
            ? [.. head.Topology.Nodes.Select(n => n.Name)]
            : [.. status.Nodes.Where(n => n.Enrolled && (n.Report?.RevisionNumber ?? 0) < head.VotersSince).Select(n => n.Name), .. status.Leaving];
    }

    /// <summary>Why a change of voters has to wait; null: it need not.</summary>
    /// <param name="previous">The topology before the last change of voters. A return to its voters adds no third generation.</param>
    public static PortalError? Refusal(ClusterHead head, ClusterTopology after, ClusterStatus status, ClusterTopology? previous = null)
    {
        ArgumentNullException.ThrowIfNull(head);
        return VoterSet.Differs(head.Topology, after) && (previous is null || VoterSet.Differs(previous, after))
            && Behind(head, status) is { Count: > 0 } behind
            ? PortalError.Of(Codes.Conflict, $"Revision {head.VotersSince} changed the voters, and {string.Join(", ", behind)} may not have it yet. A second change of voters could cause split-brain. "
                + $"Wait until every agent has reported that revision; revoke the agent of a node that is gone for good.")
            : LosesQuorum(head.Topology, after, status);
    }

    /// <summary>
    /// A removed node leaves at once, and those that stay need a quorum of the previous voters to agree on the change. A cluster without
    /// quorum has nothing to lose, and its recovery removes most voters.
    /// </summary>
    internal static PortalError? LosesQuorum(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        ArgumentNullException.ThrowIfNull(status);
        var total = before.Nodes.Sum(n => n.Votes);
        var counted = status.Nodes.Where(n => n.Connected).Select(n => n.Report?.Membership)
            .FirstOrDefault(m => m is { Quorate: true } && m.VotesTotal == total);
        if (counted is null)
            return null;
        var members = before.Nodes.Where(n => n.Votes > 0 && counted.Partition.Contains(n.Name, StringComparer.Ordinal))
            .ToLookup(n => after.Nodes.Any(kept => kept.Name == n.Name));
        var left = members[true].Sum(n => n.Votes);
        return left >= counted.VotesNeeded || !members[false].Any() ? null : PortalError.Of(
            Codes.Conflict,
            $"Removing {string.Join(", ", members[false].Select(n => n.Name))} would stop the cluster: {left} votes would remain, and "
            + $"the change needs {counted.VotesNeeded}. Remove fewer nodes at a time, or first set their votes to 0.");
    }
}
