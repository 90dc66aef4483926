using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Whether a group is not served, why, and what would end that.</summary>
internal static class OutageRules
{
    /// <summary>Null if the group is served, is not wanted, or may run on a member that does not report.</summary>
    /// <param name="faults">The group's failing conditions and failures.</param>
    public static Finding? Of(ClusterView view, GroupView group, IReadOnlyList<Finding> faults)
    {
        if (group.Foremost is (var node, { State: GroupState.Blocked } blocked))
            return Blocked(group, node, blocked);
        if (!group.IsWanted)
            return null;
        var own = faults.Select(fault => fault.Key).ToList();
        var plan = group.Plan ?? (view.HasQuorum ? null : new PlacementReport { Group = group.Name, WaitingFor = WaitReasons.Quorum });
        if (group.Owners.Count > 0 && plan?.WaitingFor != WaitReasons.NoCandidate)
            return Unanswered(view, group, own) is { } gap ? Handovers.OfAddress(view, group, gap) : null;
        if (AwaitsStage(view, group))
        {
            return new(ProblemCode.GroupDown, Info, SubjectKind.Group, group.Name,
                $"Group {group.Name} starts when the rollout reaches its stage.", ProblemRemedies.WaitForRollout)
            { Data = [("waiting", WaitReasons.Revision)] };
        }

        var unseen = view.Members.Where(member => view.ReportOf(member) is not { } report || report.IsObserving())
            .Where(member => !view.IsUnresponsive(member)).ToList();
        var mayRunUnseen = plan?.WaitingFor is null ? unseen.Count > 0
            : plan.WaitingFor == WaitReasons.Maintenance && unseen.Contains(plan.WaitingOn ?? "", StringComparer.Ordinal);
        if (mayRunUnseen)
            return null;
        var down = BehindUnheardPeer(view, group, HeldBack(view, plan, Down(view, group, plan, own)));
        if (Holds.Describe(group) is { } hold)
            return down with { Message = Sentence.Join([down.Message, hold]) };
        return Handovers.OfGap(view, group, down);
    }

    private static Finding BehindUnheardPeer(ClusterView view, GroupView group, Finding down) =>
        group is { Plan: { WaitingFor: WaitReasons.LeaseGrants or WaitReasons.Fencing, WaitingOn: { } peer }, PlannedBy: { } node }
        && WarningDescriptors.Names(view.ReportOf(node)!.Warnings, NodeWarning.PeerUnheard, peer)
            ? down with
            {
                Message = $"Group {group.Name} does not start on {node} while {peer} may run it.",
                Suspects = Keys(node, NodeWarning.PeerUnheard),
                EndsWithCause = true,
            }
            : down;

    /// <summary>A lone node waits for a host that answers for a VIP. That host may well serve the clients.</summary>
    private static Finding HeldBack(ClusterView view, PlacementReport? plan, Finding down) =>
        plan is { WaitingFor: WaitReasons.Conditions, WaitingOn: { } node } && view.ReportOf(node) is { } report
        && report.Peers.Any(peer => !peer.Up) && report.Conditions.FirstOrDefault(condition => condition.Group == plan.Group
            && condition is { Kind: ConditionReport.HostKind, State: ConditionState.Pending }) is { } obstacle
            ? down with
            {
                Message = $"Group {plan.Group} does not start on {node}: {obstacle.Detail}",
                Suspects =
                    Keys(node, NodeWarning.OtherCluster, NodeWarning.PeerUnheard, NodeWarning.DuplicateAddress, NodeWarning.PathUnusable),
                EndsWithCause = true,
            }
            : down;

    /// <summary>A rollout adds or enables it, and nothing has tried to start it. A node lists all groups of its revision.</summary>
    private static bool AwaitsStage(ClusterView view, GroupView group) => PortalRules.IsRollingOut(view.Status) && group.Foremost is null
        && view.Deciding.Any(report => report.RevisionNumber < view.Status.Cluster.Revision
            && ((report.RevisionNumber > 0 && report.Membership.Quorate && group.Reports.All(known => known.Node != report.Node))
                || (report.Node == group.PlannedBy && group.Plan!.Remedies.Any(remedy => remedy.Action == "enable"))));

    private static Finding Blocked(GroupView group, string node, GroupReport report) =>
        new(ProblemCode.GroupBlocked, Critical, SubjectKind.Group, group.Name,
            report.Error is { Length: > 0 } error ? (Sentence)$"Group {group.Name} is blocked on {node}: {error}"
                : $"Group {group.Name} is blocked on {node}.",
            ProblemRemedies.CleanUp(group.Name, node))
        {
            Nodes = [node],
            Data = [("waiting", WaitReasons.Cleanup), ("on", node)],
            Action = new(OperationKind.Cleanup, node, group.Name),
        };

    private static Finding? Unanswered(ClusterView view, GroupView group, List<string> faults)
    {
        var (node, owner) = (group.Owners[0], view.ReportOf(group.Owners[0])!);
        var isBehind = owner.RevisionNumber < view.Status.Cluster.Revision;
        var missing = group.Addresses.Where(vip => !view.HoldersOf(vip).Any() && !view.PendingAddresses.Contains(vip)).ToList();
        if (missing.Count == 0)
            return null;
        var isPending = isBehind || group.Plan?.WaitingFor == WaitReasons.Start;
        return new(ProblemCode.AddressNowhere, Critical, SubjectKind.Group, group.Name,
            $"Group {group.Name} has started on {node}, but no node answers for {Some(missing)}.",
            owner.Membership.Maintenance ? ProblemRemedies.EndMaintenance(node)
                : isPending ? ProblemRemedies.Wait : ProblemRemedies.CheckInterface(node))
        {
            Nodes = [node],
            Data = [("address", missing[0])],
            Action = owner.Membership.Maintenance ? new(OperationKind.EndMaintenance, node) : null,
            Suspects =
            [
                ProblemCode.NoQuorum, .. faults, .. Absence(node),
                .. Keys(node, ProblemCode.NodeMaintenance, ProblemCode.RevisionBehind, NodeWarning.GateRefused),
            ],
        };
    }

    private static Finding Down(ClusterView view, GroupView group, PlacementReport? plan, List<string> faults)
    {
        var (remedy, action) = CopyRules.RemedyFor(view, group) is { } choose ? (choose, null) : Remedy(view, group, plan);
        return new(WaitReasons.WaitsForOperator(plan) ? ProblemCode.GroupBlocked : ProblemCode.GroupDown, Critical,
            SubjectKind.Group, group.Name,
            plan is not null && PlacementWords.WaitReason(plan) is { } wait ? (Sentence)$"Group {group.Name} is down: {wait}."
                : $"Group {group.Name} is down.",
            remedy)
        {
            Nodes = plan?.WaitingOn is { } on && !WaitsForGroup(plan) ? [on] : [],
            Data = [("waiting", plan?.WaitingFor ?? WaitReasons.Start), ("on", plan?.WaitingOn), ("cause", plan?.Cause)],
            Action = action,
            Suspects = [.. faults, .. Suspects(view, group, plan), .. Delays(view)],
        };
    }

    private static IEnumerable<string> Delays(ClusterView view) => view.Members.Where(view.IsUnresponsive).SelectMany(node =>
        view.Deciding.Select(r => ClusterProblem.KeyOf(NodeWarning.FailoverDelayed, r.Node, node)).Concat(Absence(node)));

    private static bool WaitsForGroup(PlacementReport plan) =>
        plan.WaitingFor is WaitReasons.Dependency or WaitReasons.Dependents or WaitReasons.Apart;

    private static IEnumerable<string> Suspects(ClusterView view, GroupView group, PlacementReport? plan) => plan switch
    {
        null => [ProblemCode.NoCoordinator, .. view.Reports.SelectMany(r => Keys(r.Node, ProblemCode.RevisionBehind))],
        { WaitingFor: WaitReasons.Quorum } => [ProblemCode.NoQuorum],
        { WaitingOn: { } other } when WaitsForGroup(plan) => OutagesOf(other),
        { WaitingFor: WaitReasons.Copy, WaitingOn: { } node } => Keys(node, NodeWarning.UnorderedCopy),
        { WaitingFor: WaitReasons.Revision } => view.Reports.SelectMany(r => Keys(r.Node, ProblemCode.RevisionBehind)),
        { WaitingOn: { } node, WaitingFor: not (WaitReasons.Start or WaitReasons.StopElsewhere) } =>
            [ProblemCode.QuorumTwice, .. Absence(node)],
        _ =>
        [
            .. GroupRules.Exclusions(group),
            .. CopyRules.StoppedCopies(view, group),
            .. group.Declared.Constraints.Where(c => c.Kind != Topology.ConstraintKind.Apart && c.Optional != true)
                .SelectMany(c => OutagesOf(c.Group)),
        ],
    };

    private static IEnumerable<string> OutagesOf(string group) => Keys(group, ProblemCode.GroupDown, ProblemCode.GroupBlocked);

    /// <summary>The coordinator lists every way out. This is the first, unless a confirmation would end the wait at once.</summary>
    private static (Sentence Text, OperationRequest? Action) Remedy(ClusterView view, GroupView group, PlacementReport? plan)
    {
        if (plan?.WaitingFor == WaitReasons.Quorum)
            return (view.HasQuorum ? ProblemRemedies.RestoreQuorum : QuorumRules.NoQuorum(view).Remedy, null);
        var remedy = plan?.Remedies.OrderBy(r => r.Action != OperationKind.ConfirmFenced).FirstOrDefault() ?? OfClone(group)
            ?? DisabledDependency(view, group);
        if (remedy?.Action is not "allow-node" && view.Unstartable.Contains(group.Name))
            return (ProblemRemedies.ChangePlacement, null);
        if (remedy is null)
            return (plan?.WaitingFor == WaitReasons.NoCandidate ? ProblemRemedies.ChangePlacement : ProblemRemedies.Wait, null);
        var node = remedy.Node ?? "";
        OperationRequest? action = remedy.Action switch
        {
            OperationKind.ConfirmFenced => new(remedy.Action, Target: node),
            OperationKind.Cleanup => new(remedy.Action, node, remedy.Group ?? group.Name),
            OperationKind.Online or OperationKind.EndMaintenance => new(remedy.Action, node),
            _ => null,
        };
        return (PlacementRemedies.For(remedy, group.Name), action);
    }

    private static RemedyReport? DisabledDependency(ClusterView view, GroupView group) => group.Declared.Constraints
        .Where(c => c.Kind != Topology.ConstraintKind.Apart && c.Optional != true && view.Group(c.Group) is { Enabled.Disabled: true })
        .Select(c => new RemedyReport("start-group", Node: null, c.Group)).FirstOrDefault();

    /// <summary>A clone takes no orders, so the coordinator names no remedy for it.</summary>
    private static RemedyReport? OfClone(GroupView group) =>
        group is { Declared.OnEveryMember: true, EligibleNodes: 0 }
            ? group.Plan!.Candidates.Select(c => c.Reason switch
            {
                "failed" or "stopped-by-failure" => new RemedyReport(OperationKind.Cleanup, c.Node, group.Name),
                "standby" => new(c.Condition ?? OperationKind.Online, c.Node),
                "maintenance" => new(OperationKind.EndMaintenance, c.Node),
                "condition" or "host" => new("fix-condition", c.Node),
                "not-member" => new("power-on", c.Node),
                _ => null,
            }).FirstOrDefault(remedy => remedy is not null)
            : null;
}
