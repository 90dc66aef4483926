using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Resources that a revision appends to a running group, or takes off its end. The others are not touched.</summary>
internal sealed partial class LocalGroups
{
    /// <summary>It runs, and its declaration has more resources.</summary>
    public bool IsIncomplete(LocalGroup group) =>
        group.State == GroupState.Started && Declared(group.Name)?.Resources.Count > group.Resources.Count;

    private static bool KeepsRunning(LocalGroup group, Group declared) =>
        RevisionHistory.SameRun(group.Kept ?? group.Resources, declared.Resources)
        || (group is { State: GroupState.Started or GroupState.Starting, LeftRunning: false }
            && GroupHash.Kept(group.Kept ?? group.Resources, declared.Resources) > 0);

    /// <summary>Stops the last resources if the declaration has lost only those. They count as held until they have stopped.</summary>
    private bool Trim(LocalGroup group, Group declared)
    {
        if (group.State != GroupState.Started || GroupHash.Kept(declared.Resources, group.Resources) == 0)
            return false;
        if (IsNeeded(group) && group.Resources.Skip(declared.Resources.Count).Any(resource => !resource.EndsWithLease))
            return false; // the groups above may use what goes, so they stop first
        group.Kept = declared.Resources;
        Again(group, group.Resources[declared.Resources.Count].Name);
        return true;
    }

    /// <summary>
    /// A coordinator of the first release never orders appended resources. It orders the group kept, and expects the node to have stopped
    /// it for the revision.
    /// </summary>
    public void RestartUnextended(ImmutableArray<Order> orders)
    {
        foreach (var order in orders)
        {
            if (order.Target == node.Self && order.Hash == 0 && _groups.TryGetValue(order.Group, out var group) && IsIncomplete(group))
                Stop(group, "revision");
        }
    }
}
