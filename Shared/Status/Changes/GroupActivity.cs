using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>Tells whether the cluster is still working on a group. Each start, stop, check and wait ends within its own timeout.</summary>
internal sealed class GroupActivity(HarmScope scope, ClusterView view)
{
    private readonly GroupTies _ties = new(view);
    private readonly HashSet<string> _altered = new(scope.Altered.Groups, StringComparer.Ordinal);

    public bool IsBusy(string group)
    {
        var related = _ties.Around([group], _ => true);
        var conditions = view.Reports.SelectMany(report => report.Conditions).Where(condition => related.Contains(condition.Group));
        if (conditions.Any(condition => condition.State == ConditionState.Pending && !IsDeferred(condition.Group)))
            return true;
        if (related.Any(name => Waits(view.Group(name)?.Plan)))
            return true;

        // Altered groups may pass resources to each other, and may have been tied to any group by the previous revision.
        related.UnionWith(_altered);
        return view.Reports.Any(node => node.Groups.Any(state => related.Contains(state.Group) && IsUnderWay(node, state)));
    }

    public FindingKind KindOfFault(string group) => IsBusy(group) ? FindingKind.Pending : FindingKind.Suspect;

    public bool HasFailed(GroupView group) => group.Reports.Any(on => HasFailed(view.ReportOf(on.Node)!, on.Report));

    private static bool Waits(PlacementReport? plan) => plan is
    {
        WaitingFor: WaitReasons.LeaseGrants or WaitReasons.Watchdog or WaitReasons.Migration or WaitReasons.Fencing
            or WaitReasons.Conditions,
        Remedies: [],
    };

    /// <summary>The retries of an altered group do not count, because they can follow each other for ever.</summary>
    private bool IsUnderWay(NodeReport node, GroupReport state)
    {
        var isRetry = _altered.Contains(state.Group) && HasFailed(node, state);
        return state.State is GroupState.Starting or GroupState.Stopping && !isRetry;
    }

    private bool HasFailed(NodeReport node, GroupReport state) => node.UptimeMs - state.FailedAtUptimeMs < scope.Age.TotalMilliseconds;

    /// <summary>The group's edit is deferred, and so is whatever a check of that edit waits for.</summary>
    private bool IsDeferred(string group) => view.Group(group)?.Reports.Any(on => on.Report.DeferredEdit is not null) == true;
}
