using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Applies a revision to this node's groups. Resources that it appends to a group or takes off its end affect no others.
/// </summary>
internal sealed class GroupRevisions(
    ClusterConfig cluster, LocalGroups groups, GroupControl control, GroupFailures failures, GroupProbes probes,
    GroupEligibility eligibility)
{
    /// <summary>Drops or stops the groups that are no longer declared, and stops those whose resources have changed.</summary>
    public void Apply()
    {
        groups.InvalidateConflicts();
        foreach (var declared in cluster.Topology.Groups)
        {
            var group = groups.Get(declared.Name);
            if (IsCorrected(group, declared))
                failures.Cleanup(group.Name);
            probes.Configure(group, declared);
            (group.Declared, group.Eligibility) = (declared, eligibility.Of(declared.Name));
            group.Failures.Threshold = Backoff.Threshold(declared);
        }

        foreach (var group in groups.All)
        {
            if (group.Idle)
                groups.RemoveIfUndeclared(group);
            else if (cluster.Group(group.Name) is not { } declared || !(KeepsRunning(group, declared) || TryTrim(group, declared)))
                control.Stop(group, StopReason.Revision);
        }
    }

    /// <summary>The declaration of the failed resource has changed, so its failures no longer apply.</summary>
    private static bool IsCorrected(LocalGroup group, Group declared)
    {
        return group is { Failures: { Count: > 0, FenceMe: false }, State: not GroupState.Blocked, Declared: { } before }
            && !RevisionHistory.SameDeclarations(Failed(before), Failed(declared));

        IEnumerable<Resource> Failed(Group of) =>
            of.Resources.Where(resource => group.Failures.Resource is null || resource.Name == group.Failures.Resource);
    }

    private static bool KeepsRunning(LocalGroup group, Group declared) =>
        RevisionHistory.SameRun(group.Kept ?? group.Resources, declared.Resources)
        || (group is { State: GroupState.Started or GroupState.Starting, LeftRunning: false }
            && GroupHash.Kept(group.Kept ?? group.Resources, declared.Resources) > 0);

    /// <summary>Stops the last resources if the declaration has lost only those. They count as held until they have stopped.</summary>
    private bool TryTrim(LocalGroup group, Group declared)
    {
        if (group.State != GroupState.Started || GroupHash.Kept(declared.Resources, group.Resources) == 0)
            return false;
        if (groups.IsNeeded(group) && group.Resources.Skip(declared.Resources.Count).Any(resource => !resource.EndsWithLease))
            return false; // the groups above may use what goes, so they stop first
        control.Restart(group, group.Resources[declared.Resources.Count].Name, kept: declared.Resources);
        return true;
    }
}
