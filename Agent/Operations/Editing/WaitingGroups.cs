using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>
/// A group whose edit or stop waits does not run as the topology declares it. A change that gives its resources to another group stops
/// it, and no undo could bring back what ran.
/// </summary>
internal static class WaitingGroups
{
    /// <summary>Null: the change takes nothing from such a group.</summary>
    public static PortalError? Refusal(ClusterTopology after, ClusterStatus status)
    {
        var view = ClusterView.Of(status).WithoutWatch;
        var refusals =
            from held in view.Groups
            from owner in held.Reports
            where Waits(held, view.ReportOf(owner.Node)!, owner.Report)
            let running = RunningResources.Of(held.Enabled, owner.Report).SelectMany(NamesOf).ToHashSet(StringComparer.Ordinal)
            from taker in EnabledResources.Of(after).Groups
            where taker.Name != held.Name && !taker.Disabled && taker.Resources.SelectMany(NamesOf).Any(running.Contains)
            select PortalError.Of(Codes.Conflict,
                $"An edit or stop of {held.Name} still waits on {owner.Node}, so moving its resources to {taker.Name} could not be undone. "
                + $"First end the maintenance, or make the group managed.");
        return refusals.FirstOrDefault();
    }

    private static bool Waits(GroupView group, NodeReport owner, GroupReport report)
    {
        var isLeftAlone = owner.Membership.Maintenance || group.Declared.Unmanaged == true;
        return isLeftAlone && report.State == GroupState.Started && (report.DeferredEdit is not null || group.Enabled.Disabled);
    }

    /// <summary>Each group has an IPVS table of its own.</summary>
    private static IEnumerable<string> NamesOf(Resource resource) => resource switch
    {
        DirectorResource => [],
        IpResource vip => [vip.Address],
        _ => [resource.Name, resource.Identity],
    };
}
