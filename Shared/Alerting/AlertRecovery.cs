using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Shared.Alerting;

/// <summary>
/// Whether an open alert, whose fault a snapshot no longer shows, may be called resolved. A fault also drops out of sight when things
/// get worse, such as a dead path whose peer dies, so the reports have to show the recovery.
/// </summary>
public static class AlertRecovery
{
    public static bool IsShown(ClusterAlert alert, ClusterStatus status, DateTimeOffset now)
    {
        if (alert is { Kind: ProblemCode.RevisionUnknown } or { Kind: NodeWarning.AlertUndelivered, Subject: "" })
            return true;
        if (!status.Nodes.Any(n => n.Enrolled))
            return true;
        var view = ClusterView.Of(status, now);
        if (view.Reports.Count == 0 || (NetworkSilence.IsTotal(view) && alert.Kind != ProblemCode.ClusterSilent))
            return false;
        if (view.IsObserved && !WatchRules.Finds(alert.Kind))
            return true; // handed back to the predecessor
        if (view.Groups.Any(one => Watching.IsChanging(view, one.Name)))
            return false; // the faults of VIPs and services are not looked for meanwhile

        var (subject, group) = (alert.Subject, view.Group(alert.Subject));
        var isGone = !status.Nodes.Any(n => n.Enrolled && n.Name == subject);
        return alert.Kind switch
        {
            ProblemCode.ClusterSilent => true,
            ProblemCode.GroupDown or ProblemCode.GroupBlocked or ProblemCode.NoStandby when group is not { IsWanted: true } => true,
            ProblemCode.GroupDown => group!.Owners.Count > 0,
            ProblemCode.GroupBlocked => group!.Owners.Count > 0 || (view.HasQuorum && group.Plan is not null),
            ProblemCode.NoStandby => view.HasQuorum && HasStandbyOrWantsNone(group!),
            ProblemCode.NoCoordinator => view.HasQuorum && view.Deciding.Any(r => r.Membership.Coordinator is not null),
            ProblemCode.NodeLost => isGone || view.Members.Contains(subject),
            ProblemCode.PathDown => status.Topology.Paths.All(p => p.Name != subject) || PathWorks(alert, view),
            ProblemCode.NoQuorum or ProblemCode.PreviousQuorumRule => view.HasQuorum,
            ProblemCode.ServerDown => ServerAnswers(subject, view),
            ProblemCode.NotServed => IsServedAgain(subject, view),
            ProblemCode.ServiceDead => view.Services.All(s => s.Declared.Name != subject || s.Director is not null),
            ProblemCode.AddressNowhere or ProblemCode.GroupIncomplete or ProblemCode.CloneIncomplete or ProblemCode.GroupPinned =>
                group is not { IsWanted: true, Owners: [] },
            ProblemCode.GroupFailed or ProblemCode.ConditionFailed or ProblemCode.PingLost or ProblemCode.PingGroupDown =>
                NodesOf(alert, view).All(node => view.Deciding.Any(r => r.Node == node)),
            _ => (isGone || view.IsReporting(subject)) && NodesOf(alert, view).All(view.IsReporting),
        };
    }

    /// <summary>Those that were concerned, and still belong to the cluster.</summary>
    private static IEnumerable<string> NodesOf(ClusterAlert alert, ClusterView view) =>
        alert.Data.GetValueOrDefault("nodes", "").Split(", ").Where(node => view.Status.Nodes.Any(n => n.Enrolled && n.Name == node));

    /// <summary>
    /// It answers, or its tests have changed or ended. Observers that go silent or lose their own link show no recovery.
    /// </summary>
    private static bool IsServedAgain(string subject, ClusterView view) =>
        view.Served.All.Where(one => (one.Service ?? one.Group) == subject).All(one => one.State == ServedState.Served)
        || (view.Status.Nodes.All(node => !node.Enrolled || view.IsReporting(node.Name))
            && !view.Observers.SelectMany(report => report.Observations ?? []).Any(seen => (seen.Service ?? seen.Group) == subject
                && seen is { Worked: true, State: not (ObservationState.Answered or ObservationState.Local) }));

    /// <summary>A check has passed, or no service checks it any more.</summary>
    private static bool ServerAnswers(string server, ClusterView view) =>
        view.Deciding.SelectMany(r => r.Checks).Where(c => c.RealServer == server).ToList() is [_, ..] checks
            ? checks.Exists(c => c.State == CheckState.Up)
            : view.Services.All(s => s.Director is not null);

    private static bool HasStandbyOrWantsNone(GroupView group) => group.EligibleNodes > 1
        || (group.Plan?.Candidates is [_, ..] candidates && !group.Unfit.Any()
            && !candidates.Any(c => c.Reason is "not-member" or "retry"));

    /// <summary>Every node that complained hears a peer on it again.</summary>
    private static bool PathWorks(ClusterAlert alert, ClusterView view) => view.Status.Nodes.Count == 1
        || NodesOf(alert, view).All(node => (view.ReportOf(node)?.Peers ?? []).SelectMany(p => p.Paths)
            .Any(p => p.Path == alert.Subject && p.State == PathState.Up));
}
