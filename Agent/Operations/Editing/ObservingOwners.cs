using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>An observing node sends no heartbeats, so a node whose standby ends would start the observer's groups a second time.</summary>
internal static class ObservingOwners
{
    /// <summary>Why the standby may not end yet; null: it may.</summary>
    public static PortalError? Refusal(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        var ended = before.Nodes.Where(n => n.Standby && after.Nodes.Any(m => m.Name == n.Name && !m.Standby))
            .Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        var conflicts =
            from owner in status.Nodes
            where owner is { Enrolled: true, Report.CutOver.Observing: true }
                && !(owner.Connected && ended.Contains(owner.Name) && MayJoin(owner))
            let found = owner.Report!.CutOver!
            from held in after.Groups
            where !held.OnEveryMember && found.Groups.Concat(found.PartialGroups).Contains(held.Name, StringComparer.Ordinal)
            from node in status.Nodes
            where node.Name != owner.Name && ended.Contains(node.Name) && MayJoin(node) && Planner.IsCandidate(after, held, node.Name)
            select PortalError.Of(Codes.Conflict,
                $"{owner.Name} still observes and runs the group {held.Name}, which {node.Name} would start a second time. "
                + $"Use take-over, or disable the old software on {owner.Name} and end the standby of both nodes in one change.");
        return conflicts.FirstOrDefault();
    }

    private static bool MayJoin(NodeStatus node) =>
        node.Report?.CutOver is not { Observing: true } found || found.Predecessors.Count + found.Retired.Count == 0;
}
