using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Nodes that a plan rules out only for as long as a better one is left.</summary>
internal static class LastResorts
{
    public static bool WouldBeTried(ClusterView view, GroupView group, CandidateReport candidate)
    {
        if (candidate is { Reason: ExclusionReason.Host, Condition: ConditionReport.ServedKind or ConditionReport.ServersKind })
            return true;
        if (candidate.Reason != ExclusionReason.Failed || group.Declared.OnEveryMember)
            return false;
        // A plan names only a node's first obstacle, and constraints come after failures.
        return group.Declared.Constraints.All(constraint => Allows(view, constraint, candidate.Node))
            && !WouldEvict(view, group, candidate.Node);
    }

    /// <summary>The group runs and has a standby without these nodes, and they would still be tried after that one.</summary>
    public static bool AreSpare(ClusterView view, GroupView group, List<string> nodes) =>
        group is { Owners.Count: > 0, EligibleNodes: > 1 }
        && nodes.TrueForAll(node => group.Unfit.Any(candidate => candidate.Node == node && WouldBeTried(view, group, candidate)));

    private static bool Allows(ClusterView view, GroupConstraint constraint, string node)
    {
        if (constraint is { Kind: ConstraintKind.After, Optional: true } || view.Group(constraint.Group) is not { } other)
            return true;
        var runsThere = other.Owners.Contains(node, StringComparer.Ordinal);
        if (constraint.Kind == ConstraintKind.Apart)
            return !runsThere;
        if (other.Declared.OnEveryMember)
            return runsThere;
        if (constraint.Kind == ConstraintKind.After)
            return true;
        var there = other.Plan?.Candidates.FirstOrDefault(candidate => candidate.Node == node);
        return there is { Verdict: not "ruled-out" } or { Reason: ExclusionReason.Followers or ExclusionReason.Failed };
    }

    /// <summary>The coordinator stops no other group for a retry.</summary>
    private static bool WouldEvict(ClusterView view, GroupView group, string node) => view.Groups.Any(other =>
        other.Owners.Contains(node, StringComparer.Ordinal)
        && other.Declared.Constraints.Contains(new GroupConstraint(ConstraintKind.Apart, group.Name)));
}
