using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>
/// Follows the groups that an action stops, and those that constraints tie to them, until each serves again or cannot start anywhere.
/// </summary>
internal sealed class Relocation
{
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(2);

    private readonly ClusterView _before;
    private readonly HashSet<string> _groups;
    private readonly long _newestEvent;
    private readonly FreshAnswers _answers;

    public Relocation(ClusterView before, IEnumerable<string> groups)
    {
        _before = before;
        _groups = new GroupTies(before).Around(groups, tied => before.OwnerOf(tied) is not null);
        _newestEvent = before.Status.RecentEvents.Select(e => e.Id).DefaultIfEmpty().Max();
        _answers = new(before);
    }

    /// <value>The node that must not run them afterwards.</value>
    public string? Leaving { get; init; }

    /// <value>The node on which one of them must run afterwards.</value>
    public (string Group, string Node)? Destination { get; init; }

    /// <value>A virtual machine may use up the time of its migration, and then those of a shutdown and a boot.</value>
    public TimeSpan Within => Margin + TimeSpan.FromMilliseconds(Followed(_before)
        .Select(group => group.Enabled.Resources.Where(r => !r.EndsWithLease).Sum(r => (long)r.StopTimeoutMs + r.StartTimeoutMs)
            + group.Enabled.DeliveredVips().Select(vip => vip.Attach is null ? 0 : vip.StartTimeoutMs).DefaultIfEmpty().Max()
            + (LiveMigration.MachineOf(group.Declared.Resources) is { } vm ? vm.MigrateTimeoutMs ?? LiveMigration.DefaultTimeoutMs : 0))
        .DefaultIfEmpty().Max());

    /// <summary>
    /// The topology shows neither a resource's own time nor that of a recovery. Retries do not count, because they may never end.
    /// </summary>
    public bool IsUnderWay(ClusterStatus now) => ClusterView.Of(now).Reports.SelectMany(node => node.Groups)
        .Where(report => _groups.Contains(report.Group) && !report.IsHeld())
        .Any(report => report is { State: GroupState.Stopping } or { State: GroupState.Starting, FailCount: 0 });

    /// <summary>Null: every group that can run serves.</summary>
    public Sentence? WaitsFor(ClusterStatus now)
    {
        var view = ClusterView.Of(now);
        if (Destination is var (name, node) && view.Group(name) is var moved && (moved is null || !Serves(view, moved, node)))
            return moved is null ? $"{name} does not run on {node} yet" : Because($"{name} does not run on {node} yet", moved, node);
        return Unserved(view).Where(group => !HasNoNode(group))
            .Select(group => Because($"{group.Name} does not serve again yet", group, group.Plan?.Target)).FirstOrDefault()
            ?? Arrived(view).Select(group => DeliveryProgress.WaitsFor(view, group))
                .Concat(Followed(view).Select(group => DeliveryProgress.Unreported(view, group))).FirstOrDefault(wait => wait is not null)
            ?? StartingClone(view) ?? _answers.WaitsFor(view, Followed(view));
    }

    /// <summary>Why a start or the delivery of traffic has failed on the destination, or on the last node that was left.</summary>
    public Sentence? Failure(ClusterStatus now)
    {
        var view = ClusterView.Of(now);
        foreach (var group in Followed(view))
        {
            if (Destination is (_, var node) && !Serves(view, group, node) && FailedStart(view, group, node) is { } there
                && CandidateOf(group, node) is null or { Verdict: "ruled-out" } or { Reason: "retry" })
                return there;
        }

        // The node has had the group and yielded it, which lasts until a cleanup.
        if (Destination is var (left, by) && view.Group(left) is { } yielded && !HasYielded(_before, left, by)
            && HasYielded(view, left, by) && CandidateOf(yielded, by) is { Verdict: "ruled-out" } excluded)
            return $"{left} cannot move to {by} now: {Exclusions.Describe(excluded)}.";

        // The fault may be that of a group which has to follow. A lost session may return, so the move waits for that as for any obstacle.
        if (Destination is var (name, target) && view.Group(name) is { } moved && CandidateOf(moved, target) is { Reason: "host" }
            && Followed(view).FirstOrDefault(g => view.ReportOf(target)?.DeliveryFault(g.Name)?.Kind == ConditionReport.DeliveryKind)
                is { } unreached)
            return DeliveryProgress.Fault(view, unreached, target);

        return Unserved(view)
            .Where(group => group.Plan is { Target: null } || group.Plan?.Candidates.Any(c => c.Reason == "retry") == true)
            .Select(group => FailedStart(view, group, node: null))
            .Concat(Arrived(view).Select(group => DeliveryProgress.LastingFault(view, group)))
            .FirstOrDefault(failure => failure is not null);
    }

    /// <summary>What an operator must know although the action has succeeded.</summary>
    public IEnumerable<Sentence> Findings(ClusterStatus now)
    {
        var view = ClusterView.Of(now);
        return Followed(view).Select(group => FailedStart(view, group, node: null)).OfType<Sentence>()
            .Concat(from followed in Followed(view)
                    from report in view.Reports
                    let fault = DeliveryProgress.Fault(view, followed, report.Node)
                    where fault is not null && DeliveryProgress.Fault(_before, followed, report.Node) is null
                    select fault)
            .Concat(Arrived(view).SelectMany(group => DeliveryProgress.Unconfirmed(view, group)))
            .Concat(Unserved(view).Select(group => NoNode(group.Name)));
    }

    public static Sentence NoNode(string group) => $"{group} is stopped: no other node may run it.";

    public IEnumerable<string> Stopped(ClusterStatus now) => Unserved(ClusterView.Of(now)).Select(group => group.Name);

    /// <summary>A stop that has failed, unless fencing is about to end the wait for it.</summary>
    public Sentence? BlockedStop(ClusterStatus now)
    {
        var view = ClusterView.Of(now);
        return Followed(view).Where(group => WaitReasons.WaitsForOperator(group.Plan)).SelectMany(group => group.Reports)
            .Where(on => on.Report.State == GroupState.Blocked).Select(on => FailedStop(view, on.Node, on.Report)).FirstOrDefault();
    }

    public static Sentence FailedStop(ClusterView view, string node, GroupReport blocked)
    {
        var stuck = view.ReportOf(node)?.Resources.FirstOrDefault(one => one.Group == blocked.Group && one.State == GroupState.Blocked);
        if (stuck is null)
            return $"{blocked.Group} failed to stop on {node}: {Sentence.Reported(blocked.Error)}";
        return $"{blocked.Group} failed to stop on {node}, at resource {stuck.Resource}: {Sentence.Reported(blocked.Error)}";
    }

    /// <summary>The error of a start that has failed since the action began.</summary>
    /// <param name="node">Null: any but the one that is left.</param>
    private Sentence? FailedStart(ClusterView view, GroupView group, string? node)
    {
        // An agent clears a group's error when it retries, but the event stays. Without the database there are only the reports.
        var logged = view.Status.RecentEvents.Where(e => e.Id > _newestEvent && e.Kind == EventKind.GroupFailed)
            .Where(e => e.Data.GetValueOrDefault("group") == group.Name)
            .Select(e => (e.Node, Resource: e.Data.GetValueOrDefault("resource"), Error: e.Data.GetValueOrDefault("reason")));
        var reported = group.Reports.Where(r => r.Report.State == GroupState.Failed)
            .Where(r => r.Report.FailCount > (_before.ReportOf(r.Node)?.Groups.FirstOrDefault(g => g.Group == group.Name)?.FailCount ?? 0))
            .Select(r => (r.Node, Resource: r.Report.FailedResource, r.Report.Error));
        return logged.Concat(reported).Where(failure => node is null ? failure.Node != Leaving : failure.Node == node)
            .Select(f => string.IsNullOrEmpty(f.Resource)
                ? (Sentence)$"{group.Name} failed to start on {f.Node}: {Sentence.Reported(f.Error)}"
                : $"{group.Name} failed to start on {f.Node}, at resource {f.Resource}: {Sentence.Reported(f.Error)}")
            .FirstOrDefault();
    }

    /// <summary>A clone that runs with a moved group has only that group's node.</summary>
    private Sentence? StartingClone(ClusterView view) => view.Groups
        .Where(g => _groups.Contains(g.Name) && g is { Declared.OnEveryMember: true, Owners.Count: 0 }
            && g.Reports.Any(r => r.Report is { State: GroupState.Starting, FailCount: 0 }))
        .Select(clone => (Sentence)$"{clone.Name} does not serve again yet").FirstOrDefault();

    public static bool HasYielded(ClusterView view, string group, string node) =>
        view.ReportOf(node)?.Conditions.Any(one => one.Group == group && one.Kind == ConditionReport.ServedKind) == true;

    private static CandidateReport? CandidateOf(GroupView group, string? node) =>
        group.Plan?.Candidates.FirstOrDefault(c => c.Node == node);

    /// <summary>For a node that cannot reach the portal, the coordinator's plan is the only evidence.</summary>
    private static bool Serves(ClusterView view, GroupView group, string node) => view.IsReporting(node)
        ? group.Owners.Contains(node, StringComparer.Ordinal)
        : group.Plan is { WaitingFor: null } plan && plan.Target == node;

    /// <summary>A node that only failures rule out does not count: the coordinator retries there.</summary>
    private static bool HasNoNode(GroupView group) =>
        group.Plan is { Target: null, Candidates: [_, ..] candidates } && candidates.All(c => c.Reason != "failed");

    private static Sentence Because(Sentence wait, GroupView group, string? node) =>
        CandidateOf(group, node) is { Verdict: "ruled-out" } candidate ? (Sentence)$"{wait}: {Exclusions.Describe(candidate)}"
        : group.Plan is { } plan && PlacementWords.WaitReason(plan) is { } reason ? $"{wait}: {reason}"
        : wait;

    private IEnumerable<GroupView> Followed(ClusterView view) =>
        view.Groups.Where(group => _groups.Contains(group.Name) && group.IsWanted && !group.Declared.OnEveryMember);

    /// <summary>Those that run where the action has put them. The other directors of an active-active group count too.</summary>
    private IEnumerable<GroupView> Arrived(ClusterView view) => view.Groups.Where(group => _groups.Contains(group.Name) && group.IsWanted
        && (group.Name == Destination?.Group ? group.Owners.Contains(Destination.Value.Node, StringComparer.Ordinal)
            : !group.Owners.SequenceEqual(_before.Group(group.Name)?.Owners ?? [], StringComparer.Ordinal)));

    private IEnumerable<GroupView> Unserved(ClusterView view) => Followed(view).Where(group =>
        !(group.Plan?.Target is { } target ? [target] : group.Owners).Any(node => node != Leaving && Serves(view, group, node)));
}
