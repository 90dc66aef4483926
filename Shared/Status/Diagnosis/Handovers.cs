using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>
/// VIPs change their node in milliseconds, and each node reports in its own time. So a snapshot may show no owner, or two, although
/// clients notice nothing.
/// </summary>
internal static class Handovers
{
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(3);

    /// <summary>A group whose programs stop or start is really down. A warning opens an alert too, if it lasts.</summary>
    public static Finding OfGap(ClusterView view, GroupView group, Finding down) =>
        IsYoung(view, down) && (IsNew(view, group) || (IsOrderly(view, group) && (IsQuick(group) || group.Plan!.WaitingFor is null)
            && group.Plan!.Cause is not (OrderCause.NodeLost or OrderCause.ResourceFailed)))
            ? Passing(down, group) with { Severity = ProblemSeverity.Warning }
            : down;

    /// <summary>A VIP that the owner does not know yet, or is appending, has never served.</summary>
    public static Finding OfAddress(ClusterView view, GroupView group, Finding gap)
    {
        var owner = view.ReportOf(group.Owners[0])!;
        var state = group.Reports.First(on => on.Node == owner.Node).Report;
        var due = owner.RevisionNumber < view.Status.Cluster.Revision ? owner.Addresses.Select(vip => vip.Address)
            : state.ResourcesInService(group.Enabled).OfType<Topology.IpResource>().Select(vip => vip.Address);
        return state is { Error: null, DeferredEdit: null } && IsYoung(view, gap)
            && !owner.Conditions.Any(condition => condition.Group == group.Name && condition.State == ConditionState.Failing)
            && group.Addresses.Intersect(due, StringComparer.Ordinal).All(vip => view.HoldersOf(vip).Any())
            ? Passing(gap, group) with { Severity = ProblemSeverity.Warning }
            : gap;
    }

    /// <summary>Within one view, the coordinator starts a group only after its stop, and names a second copy as the cause.</summary>
    public static Finding? OfOverlap(ClusterView view, GroupView group, Finding? twice) =>
        twice is { Code: ProblemCode.AddressTwice } && group.Enabled.Resources.All(resource => resource.EndsWithLease)
        && IsOrderly(view, group) && twice.Nodes.All(node => Follows(view, group, node)) && IsYoung(view, twice)
            ? Passing(twice, group) with { Severity = ProblemSeverity.Info }
            : twice;

    /// <summary>The members agree on a new view after each restart. Only a portal sees for how long they have been at it.</summary>
    public static Finding OfView(ClusterView view, Finding headless) => IsYoung(view, headless)
        && (view.Status.Problems is not null || view.Deciding.Any(r => r.UptimeMs > 0 && r.UptimeMs < Longest.TotalMilliseconds))
        ? headless with { Severity = ProblemSeverity.Warning }
        : headless;

    public static bool IsPassing(ClusterProblem problem) => problem is
    {
        Severity: < ProblemSeverity.Critical,
        Code: ProblemCode.GroupDown or ProblemCode.AddressNowhere or ProblemCode.AddressTwice or ProblemCode.NoCoordinator,
    } or { Severity: ProblemSeverity.Info, Code: ProblemCode.ServiceDead };

    private static Finding Passing(Finding finding, GroupView group) =>
        finding with { Message = $"Group {group.Name} is being started or moved.", Remedy = ProblemRemedies.Wait };

    /// <summary>The revision that adds it is still on its way. A node lists all groups of its revision.</summary>
    private static bool IsNew(ClusterView view, GroupView group) => view.HasQuorum && group.Foremost is null
        && (group.Plan is { WaitingFor: WaitReasons.Revision or WaitReasons.Conditions, Cause: OrderCause.FirstStart }
            ? view.Members.Count == view.Status.Nodes.Count
            : group.Plan is null && view.Deciding.Any(report => report.RevisionNumber < view.Status.Cluster.Revision
                && group.Reports.All(known => known.Node != report.Node)));

    private static bool IsQuick(GroupView group) =>
        group.Enabled.Resources.All(resource => resource.EndsWithLease) && !group.Enabled.DeliveredVips().Any();

    private static bool IsOrderly(ClusterView view, GroupView group) =>
        group is { IsWanted: true, Plan: { Target: { } target, Cause: not OrderCause.Duplicate } plan } && Follows(view, group, target)
        && !group.Reports.Any(on => on.Report.State == GroupState.Blocked || (on.Node == target && on.Report.HasFailed()))
        && (IsBrief(plan) || (plan is { WaitingFor: WaitReasons.Dependency or WaitReasons.Dependents, WaitingOn: { } name }
            && view.Group(name) is { Plan: { Target: not null } its } other && IsQuick(other) && IsBrief(its)));

    private static bool IsBrief(PlacementReport plan) =>
        plan.WaitingFor is null or WaitReasons.Start or WaitReasons.StopElsewhere or WaitReasons.Reports;

    /// <summary>The node takes its orders from the coordinator whose plan this is.</summary>
    private static bool Follows(ClusterView view, GroupView group, string node) =>
        view.ReportOf(node)?.Membership is { Quorate: true, MayRun: true } own && view.ReportOf(group.PlannedBy!)!.Membership is var lead
        && own.ViewTerm == lead.ViewTerm && own.ViewMembers.SequenceEqual(lead.ViewMembers, StringComparer.Ordinal);

    /// <summary>What has been critical stays so until it ends.</summary>
    public static bool IsYoung(ClusterView view, Finding finding) => !(view.Status.Problems ?? []).Any(known =>
        known.Key == finding.Key && (known.Severity == ProblemSeverity.Critical || view.Status.At - known.Since > Longest));
}
