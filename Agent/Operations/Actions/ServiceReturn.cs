using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Plans the undo of an action that has cost clients their service. It ends when they are served again.</summary>
internal static class ServiceReturn
{
    /// <param name="groups">Those that ran on the node before the action.</param>
    public static ActionPlan OfNode(ClusterView view, string node, IReadOnlyList<string> groups)
    {
        var down = view.Groups.Where(group => group is { IsWanted: true, Owners: [] }).Select(group => group.Name);
        var relocation = new Relocation(view, groups.Union(down, StringComparer.Ordinal));
        var drained = ServiceEdits.RecordOf(view.Status.Topology, node)?.Drained ?? [];
        return new(node)
        {
            Change = topology => ServiceEdits.Return(topology, node),
            WaitsFor = now => WaitsForGroups(ClusterView.Of(now), node, groups) ?? WaitsForServers(now, drained),
            Failure = now => WaitsForOperator(ClusterView.Of(now), groups),
            ThroughWithin = relocation.Within,
            IsUnderWay = relocation.IsUnderWay,
            Afterwards = (now, hasFailed) => hasFailed ? null : MoveBack(ClusterView.Of(now), node, groups),
        };
    }

    /// <summary>
    /// Ends a standby. Null unless the coordinator has no other node for one of the groups: a start that is under way, a stop that has
    /// failed or a lost quorum is no reason, and the node's return would not mend it.
    /// </summary>
    /// <param name="groups">Those that ran on the node before the action.</param>
    public static ActionPlan? OfStandby(ClusterView view, string node, IReadOnlyList<string> groups)
    {
        var stranded = Down(view, groups).Where(group => IsStranded(group.Plan)).Select(group => group.Name);
        if (!stranded.Except(ActionPlanner.BusyOn(view, node), StringComparer.Ordinal).Any())
            return null;
        var relocation = new Relocation(view, groups);
        return new(node)
        {
            Nodes = [node],
            Command = new(default, OperationKind.Online),
            WaitsFor = now => WaitsForGroups(ClusterView.Of(now), node, groups),
            ThroughWithin = relocation.Within,
            IsUnderWay = relocation.IsUnderWay,
        };

        static bool IsStranded(PlacementReport? plan) =>
            plan is { Candidates.Count: > 0 } && (plan.Target is null || plan.Candidates.Any(one => one.Reason == "retry"));
    }

    /// <param name="servers">Each is a <see cref="ServiceServer.Name"/>.</param>
    public static ActionPlan OfServers(string subject, IReadOnlyList<string> servers) => new(subject)
    {
        Change = topology => ServiceEdits.Undrain(topology, servers),
        WaitsFor = now => WaitsForServers(now, servers),
    };

    private static Sentence? WaitsForServers(ClusterStatus now, IReadOnlyList<string> servers) =>
        ServiceServer.All(now.Topology).Where(one => servers.Contains(one.Name, StringComparer.Ordinal))
            .Select(one => DrainProgress.UntilUsed(ClusterView.Of(now), one)).FirstOrDefault(wait => wait is not null);

    private static Sentence? WaitsForGroups(ClusterView view, string node, IReadOnlyList<string> groups)
    {
        if (!view.IsReporting(node))
            return $"{node} is not reporting";
        if (view.ReportOf(node)!.RevisionNumber < view.Status.Cluster.Revision)
            return $"{node} has not applied the revision yet";
        return Down(view, groups).Select(group => (Sentence)$"{group.Name} does not serve again yet").FirstOrDefault();
    }

    private static Sentence? WaitsForOperator(ClusterView view, IReadOnlyList<string> groups) =>
        Down(view, groups).Where(group => WaitReasons.WaitsForOperator(group.Plan))
            .Select(group => (Sentence)$"Group {group.Name} is down: {PlacementWords.WaitReason(group.Plan!)}.").FirstOrDefault();

    private static IEnumerable<GroupView> Down(ClusterView view, IReadOnlyList<string> groups) =>
        groups.Select(view.Group).OfType<GroupView>().Where(group => group is { IsWanted: true, Owners: [] });

    /// <summary>Without failback, a group would stay on a node where it runs but clients do not reach it.</summary>
    private static ActionPlan? MoveBack(ClusterView view, string node, IReadOnlyList<string> groups)
    {
        var unreached = groups.Select(view.Group).OfType<GroupView>().FirstOrDefault(group => IsUnreachedElsewhere(view, group, node));
        if (unreached is null || ActionPlanner.CoordinatorOf(view) is not { } coordinator)
            return null;
        var others = groups.Where(name => name != unreached.Name).ToList();
        return MovePlanner.Move(view, unreached, node, coordinator) with
        {
            Afterwards = (now, hasFailed) => hasFailed ? null : MoveBack(ClusterView.Of(now), node, others),
        };
    }

    private static bool IsUnreachedElsewhere(ClusterView view, GroupView group, string node)
    {
        if (group is not { Owners: [var owner], Declared.OnEveryMember: false } || owner == node)
            return false;
        return DeliveryProgress.Fault(view, group, owner) is not null
            || view.Served.All.Any(one => one.Group == group.Name && one.State == ServedState.NotServed)
            || view.Services.Where(one => one.Outage(view.Status.Cluster.Revision) is not null)
                .Any(one => DrainProgress.GroupOf(view, one.Declared) == group);
    }
}
