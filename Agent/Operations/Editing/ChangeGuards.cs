using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>Why a running cluster cannot take a valid topology, whatever its caller allows.</summary>
internal static class ChangeGuards
{
    /// <summary>Null: it can.</summary>
    public static PortalError? Refusal(ClusterTopology before, ClusterTopology after, ClusterStatus status) =>
        LosesQuorum(before, after, status) ?? OlderAgents.Refusal(before, after, status) ?? ObservingOwners.Refusal(before, after, status)
        ?? WaitingGroups.Refusal(after, status);

    /// <summary>
    /// A removed node leaves at once, and those that stay need a quorum of the previous voters to agree on the change. A cluster without
    /// quorum has nothing to lose, and its recovery removes most voters.
    /// </summary>
    internal static PortalError? LosesQuorum(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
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
