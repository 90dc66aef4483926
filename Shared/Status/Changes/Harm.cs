using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>The judge of a change: what harm a revision has done, by one view. <see cref="HarmWatch"/> sees whether that lasts.</summary>
public sealed class Harm(HarmBaseline before, HarmScope scope, ClusterView view)
{
    private readonly GroupActivity _activity = new(scope, view);
    private readonly HashSet<string> _known = new(before.Known, StringComparer.Ordinal);
    private readonly HashSet<string> _running = new(before.Running, StringComparer.Ordinal);
    private readonly HashSet<string> _altered = new(scope.Altered.Groups, StringComparer.Ordinal);
    private readonly HashSet<string> _served = new(before.Served, StringComparer.Ordinal);

    /// <summary>The current reports of the nodes that run the revision.</summary>
    private readonly List<NodeReport> _updated =
        [.. view.Reports.Where(report => scope.Released.Contains(report.Node) && report.RevisionNumber >= before.Revision)];

    /// <value>The released nodes that have not reported the revision yet. One that came late and went again is none of them.</value>
    public IReadOnlyList<string> Without { get; } =
    [
        .. view.Status.Nodes.Where(n => scope.Released.Contains(n.Name) && (n.Connected || before.Peers.ContainsKey(n.Name))
            && (n.Report?.RevisionNumber ?? 0) < before.Revision).Select(n => n.Name),
    ];

    public bool IsEverywhere => scope.IsLast && Without.Count == 0;

    public List<HarmFinding> Findings()
    {
        var nodes = scope.Released.Where(before.Peers.ContainsKey).Order(StringComparer.Ordinal).ToList();
        var found = nodes.Select(Refusal).Concat(nodes.Select(OfMembership)).OfType<HarmFinding>().ToList();
        if (!scope.IsLast)
            found.AddRange(OfOldGroups());
        if (IsEverywhere)
        {
            found.AddRange(view.Problems.Where(HarmBaseline.IsHarm).Where(Counts).Select(OfProblem));
            found.AddRange(before.Kept.DownIn(view).Select(OfLostGroup));
            found.AddRange(before.Kept.DeadAndUnmanagedIn(view).Where(dead => !_known.Contains(dead.Key))
                .Select(dead => new HarmFinding(FindingKind.Suspect, dead.Message, Loss.Service)));
        }

        found.AddRange(_updated.SelectMany(new NodeHarm(before, scope, view).Findings));
        found.AddRange(new FailoverLoss(before, scope, view).Findings(_updated));
        return found;
    }

    private static bool IsDown(ClusterProblem problem) => problem.Code is ProblemCode.GroupDown or ProblemCode.GroupBlocked;

    private Sentence NotRunning(string group) => new FailureWords(before, view).Of(group, _updated);

    private HarmFinding? Refusal(string node) =>
        view.Status.RecentEvents.FirstOrDefault(e => e.Node == node && e.Kind == EventKind.RevisionRefused
            && e.Data.GetValueOrDefault("revision") == before.Revision.ToString(CultureInfo.InvariantCulture)) is { } refused
            ? HarmFinding.Certain($"{node} rejected the revision: {Sentence.Reported(refused.Data.GetValueOrDefault("reason"))}")
            : null;

    private HarmFinding? OfMembership(string node)
    {
        if (view.ReportOf(node) is not { } report)
            return HarmFinding.Suspect($"{node} disconnected from the portal");
        if (scope.IsCutOff)
            return null;
        if (before.Quorate.Contains(node, StringComparer.Ordinal) && !report.Membership.Quorate)
            return HarmFinding.Suspect($"{node} has lost quorum");
        var lost = before.Peers[node].Where(peer => !report.Peers.Any(p => p.Node == peer && p.Up)).ToList();
        return lost.Count > 0 ? HarmFinding.Suspect($"heartbeats from {string.Join(", ", lost)} no longer reach {node}") : null;
    }

    private IEnumerable<HarmFinding> OfOldGroups() =>
        from name in before.Ran
        let states = view.Reports.SelectMany(r => r.Groups).Where(g => g.Group == name).Select(g => g.State).ToList()
        where !states.Contains(GroupState.Started) && view.OwnerOf(name) is null && !MayRunUnseen(name)
        select new HarmFinding(
            states.Contains(GroupState.Starting) ? FindingKind.Pending
            : _altered.Contains(name) && _updated.Count > 0 ? FindingKind.Stalled
            : _activity.KindOfFault(name),
            NotRunning(name));

    /// <summary>
    /// Its owner is still a member, but does not report. An agent that restarts in place disconnects from the portal, and the first report
    /// of its new process may have neither members nor groups.
    /// </summary>
    private bool MayRunUnseen(string group) => view.Status.Nodes.Any(node => view.Members.Contains(node.Name)
        && (node.Report is null or { Groups: [], Membership.Partition: [] }
            || (!view.IsReporting(node.Name) && node.Report.Groups.Any(g => g.Group == group && !g.State.IsIdle()))));

    private HarmFinding OfLostGroup(GroupView group) =>
        new(_activity.KindOfFault(group.Name), NotRunning(group.Name), Loss.Service) { FollowsFailure = _activity.HasFailed(group) };

    /// <summary>The problem is new, and concerns the cluster or something that the revision wants served.</summary>
    private bool Counts(ClusterProblem problem) => problem.SubjectKind switch
    {
        _ when IsDown(problem) => _running.Contains(problem.Subject),

        // Nothing has moved or stopped, and the check itself may be what is wrong.
        _ when problem.Code == ProblemCode.NotServed && problem.Data.GetValueOrDefault("reason") == FailingChecks.Reason => false,
        _ when _known.Contains(ClusterProblem.KeyOf(problem.Code, problem.Subject, problem.Item)) => false,
        SubjectKind.Group => _running.Contains(problem.Subject),
        SubjectKind.Service => _served.Contains(problem.Subject),
        SubjectKind.FenceDevice => scope.Altered.FenceDevices.Contains(problem.Subject, StringComparer.Ordinal),
        _ => true,
    };

    private HarmFinding OfProblem(ClusterProblem problem)
    {
        var kind = IsPending(problem) ? FindingKind.Pending : FindingKind.Suspect;
        if (IsDown(problem))
            return new(kind, NotRunning(problem.Subject));
        return new(kind, $"{problem.Message}", before.Kept.IsHitBy(problem) ? Loss.Service : Loss.Goal);
    }

    private bool IsPending(ClusterProblem problem) => problem.SubjectKind switch
    {
        _ when AwaitsRetry(problem) => true,
        SubjectKind.Group when problem.Code == ProblemCode.NotAttached && problem.Data.ContainsKey("waiting") => true,
        SubjectKind.Group => _activity.IsBusy(problem.Subject),
        SubjectKind.Service => view.Served.OfService(problem.Subject) is { } service && _activity.IsBusy(service.Group),
        _ => false,
    };

    /// <summary>An observer may have tried a new address or port before the owner had it, and tries again only after a pause.</summary>
    private bool AwaitsRetry(ClusterProblem problem) =>
        problem.Code == ProblemCode.NotServed && scope.Age < AnswerWatch.LongestRetry && view.Status.At - problem.Since > scope.Age;
}
