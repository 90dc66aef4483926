using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

internal enum FindingKind
{
    /// <summary>Not served yet, but a start, stop or check is under way, which ends within its own timeout.</summary>
    Pending,

    /// <summary>
    /// An altered group is down although its owner did not have the revision. It may be unable to start until all nodes have the same one.
    /// </summary>
    Stalled,

    /// <summary>Harm if it lasts.</summary>
    Suspect,

    /// <summary>Harm that waiting does not end.</summary>
    Certain,
}

internal sealed record TrialFinding(FindingKind Kind, Sentence Text);

/// <summary>Says what harm a staged revision has done, by one view of the cluster. <see cref="Rollout"/> sees whether it lasts.</summary>
internal sealed class TrialJudge
{
    private static readonly TimeSpan LongestFirstCheck = TimeSpan.FromSeconds(15);

    private readonly TrialBaseline _before;
    private readonly ClusterView _view;
    private readonly TimeSpan _age;
    private readonly HashSet<string> _known;
    private readonly HashSet<string> _running;
    private readonly HashSet<string> _altered;

    /// <summary>The current reports of the nodes that run the revision.</summary>
    private readonly List<NodeReport> _updated;

    private TrialJudge(TrialBaseline before, ClusterView view, IReadOnlySet<string> released, TimeSpan age)
    {
        (_before, _view, _age) = (before, view, age);
        _known = new(before.Known ?? [], StringComparer.Ordinal);
        _running = new(before.Running, StringComparer.Ordinal);
        _altered = new(before.Staging.Groups, StringComparer.Ordinal);
        _updated = [.. view.Reports.Where(r => released.Contains(r.Node) && r.RevisionNumber >= before.Revision)];
    }

    /// <summary>The gravest finding; null: none.</summary>
    /// <param name="isLast">All nodes have been given the revision. Until then the groups run as the previous one declares.</param>
    /// <param name="age">Of the stage. An older failure is one of the previous revision, or has been judged.</param>
    public static TrialFinding? Of(TrialBaseline before, ClusterView view, IReadOnlySet<string> released, bool isLast, TimeSpan age)
    {
        var judge = new TrialJudge(before, view, released, age);
        var isCutOff = before.Staging.Order == RolloutOrder.PathsFirst && !isLast;
        var nodes = released.Where(before.Peers.ContainsKey).Order(StringComparer.Ordinal).ToList();
        TrialFinding?[] findings =
        [
            .. nodes.Select(judge.Refusal),
            .. nodes.Select(node => judge.OfMembership(node, isCutOff)),
            .. !isLast ? judge.OfOldGroups() : Without(before, view, released).Count == 0 ? judge.OfProblems() : [],
            .. judge._updated.SelectMany(judge.OfNode),
            .. isLast ? judge.OfNewServers() : [],
            .. new FailoverLoss(before, view, age).Findings(judge._updated, isLast),
        ];
        var found = findings.OfType<TrialFinding>().ToList();
        var gravest = found.MaxBy(finding => finding.Kind);
        return gravest?.Kind == FindingKind.Suspect && found.Exists(f => f.Kind == FindingKind.Stalled) ? Certain(gravest.Text) : gravest;
    }

    /// <summary>The released nodes that have not reported the revision yet. One that came late and went again is none of them.</summary>
    public static IReadOnlyList<string> Without(TrialBaseline before, ClusterView view, IReadOnlySet<string> released) =>
    [
        .. view.Status.Nodes.Where(n => released.Contains(n.Name) && (n.Connected || before.Peers.ContainsKey(n.Name))
            && (n.Report?.RevisionNumber ?? 0) < before.Revision).Select(n => n.Name),
    ];

    private static TrialFinding Certain(Sentence text) => new(FindingKind.Certain, text);

    private static TrialFinding Suspect(Sentence text) => new(FindingKind.Suspect, text);

    private TrialFinding? Refusal(string node) =>
        _view.Status.RecentEvents.FirstOrDefault(e => e.Node == node && e.Kind == EventKind.RevisionRefused
            && e.Data.GetValueOrDefault("revision") == _before.Revision.ToString(CultureInfo.InvariantCulture)) is { } refused
            ? Certain($"{node} rejected the revision: {Sentence.Reported(refused.Data.GetValueOrDefault("reason"))}")
            : null;

    /// <param name="isCutOff">The node has other heartbeat paths than its peers, so it is expected to lose them.</param>
    private TrialFinding? OfMembership(string node, bool isCutOff)
    {
        if (_view.ReportOf(node) is not { } report)
            return Suspect($"{node} disconnected from the portal");
        if (isCutOff)
            return null;
        if (_before.Quorate.Contains(node, StringComparer.Ordinal) && !report.Membership.Quorate)
            return Suspect($"{node} has lost quorum");
        var lost = _before.Peers[node].Where(peer => !report.Peers.Any(p => p.Node == peer && p.Up)).ToList();
        return lost.Count > 0 ? Suspect($"heartbeats from {string.Join(", ", lost)} no longer reach {node}") : null;
    }

    private IEnumerable<TrialFinding> OfOldGroups() =>
        from name in _before.Ran ?? _before.Running
        let states = _view.Reports.SelectMany(r => r.Groups).Where(g => g.Group == name).Select(g => g.State).ToList()
        where !states.Contains(GroupState.Started) && _view.OwnerOf(name) is null && !MayRunUnseen(name)
        select new TrialFinding(
            states.Contains(GroupState.Starting) ? FindingKind.Pending
            : _altered.Contains(name) && _updated.Count > 0 ? FindingKind.Stalled
            : IsBusy(name) ? FindingKind.Pending : FindingKind.Suspect,
            NotRunning(name));

    /// <summary>
    /// Its owner is still a member, but does not report. An agent that restarts in place disconnects from the portal, and the first report
    /// of its new process may have neither members nor groups.
    /// </summary>
    private bool MayRunUnseen(string group) => _view.Status.Nodes.Any(node => _view.Members.Contains(node.Name)
        && (node.Report is null or { Groups: [], Membership.Partition: [] }
            || (!_view.IsReporting(node.Name) && node.Report.Groups.Any(g => g.Group == group && !g.State.IsIdle()))));

    /// <summary>The harmful problems that are new, and concern the cluster or something that the revision wants served.</summary>
    private IEnumerable<TrialFinding> OfProblems()
    {
        var served = _before.Served.ToHashSet(StringComparer.Ordinal);
        foreach (var problem in _view.Problems.Where(TrialBaseline.IsHarm))
        {
            var isDown = problem.Code is ProblemCode.GroupDown or ProblemCode.GroupBlocked;
            var counts = isDown ? _running.Contains(problem.Subject)
                : _before.Known is not null && !IsKnown(problem) && problem.SubjectKind switch
                {
                    SubjectKind.Group => _running.Contains(problem.Subject),
                    SubjectKind.Service => served.Contains(problem.Subject),
                    SubjectKind.FenceDevice => _before.Staging.FenceDevices.Contains(problem.Subject, StringComparer.Ordinal),
                    _ => true,
                };
            if (!counts)
                continue;
            var waits = problem.Data.GetValueOrDefault("waiting")
            is WaitReasons.LeaseGrants or WaitReasons.Watchdog or WaitReasons.Migration
                || (problem.Code == ProblemCode.NotAttached && problem.Data.ContainsKey("waiting"));
            var isPending = problem.SubjectKind == SubjectKind.Group ? waits || IsBusy(problem.Subject)
                : problem.SubjectKind == SubjectKind.Service && _view.Served.OfService(problem.Subject) is { } its && IsBusy(its.Group);
            yield return new(isPending || AwaitsRetry(problem) ? FindingKind.Pending : FindingKind.Suspect,
                isDown ? NotRunning(problem.Subject) : $"{problem.Message}");
        }
    }

    /// <summary>A baseline that a portal of 0.3.0 stored has keys without items.</summary>
    private bool IsKnown(ClusterProblem problem) =>
        _known.Contains(ClusterProblem.KeyOf(problem.Code, problem.Subject, problem.Item))
        || _known.Contains(ClusterProblem.KeyOf(problem.Code, problem.Subject));

    /// <summary>An observer may have tried a new address or port before the owner had it, and tries again only after a pause.</summary>
    private bool AwaitsRetry(ClusterProblem problem) =>
        problem.Code == ProblemCode.NotServed && _age < AnswerWatch.LongestRetry && _view.Status.At - problem.Since > _age;

    /// <summary>The self-test can try a new real server only once its check has put it into the table.</summary>
    private IEnumerable<TrialFinding> OfNewServers() =>
        from added in _before.NewServers
        from report in _updated
        where _age < LongestFirstCheck
            && report.Checks.Any(c => c.Service == added.Service && c.RealServer == added.Server && c.State == CheckState.Unknown)
        select new TrialFinding(FindingKind.Pending, $"{added.Server} has no result on {report.Node} yet");

    /// <summary>A start, stop or first check that this group may be waiting for is under way.</summary>
    private bool IsBusy(string group)
    {
        var tied = _view.Groups.SelectMany(g => g.Declared.Constraints.SelectMany(c => new[] { (g.Name, c.Group), (c.Group, g.Name) }))
            .ToLookup(tie => tie.Item1, tie => tie.Item2, StringComparer.Ordinal);
        var related = new HashSet<string>([group], StringComparer.Ordinal);
        for (var open = new Queue<string>(related); open.TryDequeue(out var name);)
            tied[name].Where(related.Add).ToList().ForEach(open.Enqueue);
        // Altered groups may pass resources to each other, and may have been tied to any group by the previous revision.
        return _view.Reports.Any(r =>
            r.Groups.Any(g => g.State is GroupState.Starting or GroupState.Stopping
                && (related.Contains(g.Group) || _altered.Contains(g.Group)))
            || r.Conditions.Any(c => c.State == ConditionState.Pending && related.Contains(c.Group) && !Waits(c.Group)));
    }

    /// <summary>Its edit is deferred, and so is whatever a check of that edit waits for.</summary>
    private bool Waits(string group) => _view.Group(group)?.Reports.Any(r => r.Report.DeferredEdit is not null) == true;

    private IEnumerable<TrialFinding> OfNode(NodeReport report) =>
        [.. Failures(report), .. Conditions(report), .. Services(report), .. Warnings(report)];

    /// <summary>
    /// An agent clears the failures of a resource whose declaration changes, so a failure of such a resource is a new one.
    /// </summary>
    private IEnumerable<TrialFinding> Failures(NodeReport report)
    {
        foreach (var group in report.Groups)
        {
            var isNew = !_known.Contains(TrialBaseline.Fault("failed", report.Node, group.Group));
            if (group.State == GroupState.Blocked && isNew)
                yield return Suspect($"{group.Group} cannot be stopped on {report.Node}: {Sentence.Reported(group.Error)}");
            else if ((group.Failures ?? group.FailCount) > 0 && group.State != GroupState.Blocked
                && _altered.Contains(group.Group) && _running.Contains(group.Group)
                && !(report.UptimeMs - group.FailedAtUptimeMs > _age.TotalMilliseconds)
                && (isNew || _before.Staging.Resources.Contains(group.FailedResource, StringComparer.Ordinal)))
                yield return Certain(Failure(group.Group, [report]) is { } failure
                    ? Failed(group.Group, failure) : NotRunning(group.Group));
        }
    }

    private IEnumerable<TrialFinding> Conditions(NodeReport report) =>
        from condition in report.Conditions
        where _altered.Contains(condition.Group) && _running.Contains(condition.Group)
            && !_known.Contains(TrialBaseline.Fault("unfit", report.Node, condition.Group))
        where condition.RulesOut || condition.State == ConditionState.Pending
        // A promotion score lapses while its clone restarts.
        let isScore = _view.Group(condition.Group)?.Declared.Resources.Any(r => r is PrimaryResource && r.Name == condition.Name) == true
        where !isScore || !(report.Membership.Standby
            || _view.Status.Topology.Nodes.Any(node => node.Name == report.Node && (node.Standby || node.Maintenance))) // it starts no copy
        select condition.State == ConditionState.Pending
            ? new TrialFinding(FindingKind.Pending, $"{condition.Name} has no result on {report.Node} yet")
            : new TrialFinding(!isScore ? FindingKind.Certain : IsBusy(condition.Group) ? FindingKind.Pending : FindingKind.Suspect,
                $"{report.Node} can no longer run {condition.Group}, because {condition.Name} fails "
                + $"({Sentence.Reported(condition.Detail)})");

    private IEnumerable<TrialFinding> Services(NodeReport report) =>
        from service in ServiceHealth.Doubtful(report, _view.Status.Topology.VirtualServices, _before.Staging.Services)
        where _before.Served.Contains(service.Service, StringComparer.Ordinal)
            && !_known.Contains(TrialBaseline.Fault("dead", report.Node, service.Service))
        let isAltered = _before.Staging.Services.Contains(service.Service, StringComparer.Ordinal)
        where service.IsDead ? !IsNewAndUndecided(service.Service) : isAltered
        select new TrialFinding(!service.IsDead ? FindingKind.Pending : isAltered ? FindingKind.Certain : FindingKind.Suspect,
            NoServer(report, service.Service));

    private static Sentence NoServer(NodeReport report, string service) =>
        report.Checks.FirstOrDefault(c => c.Service == service && c is { State: CheckState.Down, Detail.Length: > 0 }) is { } failed
            ? (Sentence)$"no real server of {service} passes its check ({failed.RealServer}: {Sentence.Reported(failed.Detail)})"
            : $"no real server of {service} answers";

    /// <summary>A new service has no clients to lose, so only the checks of the directors that serve it count.</summary>
    private bool IsNewAndUndecided(string name) => _before.NewServices.Contains(name, StringComparer.Ordinal)
        && (_view.Services.FirstOrDefault(s => s.Declared.Name == name) is not { Director: not null } service
            || (service.Declared.Address is { } vip ? _view.HoldersOf(vip) : [service.Director.Node])
                .Any(node => _view.HealthOn(node, name).Taking(service.Declared).Any()));

    private IEnumerable<TrialFinding> Warnings(NodeReport report) =>
        from warning in report.Warnings
        let code = NodeWarning.CodeOf(warning)
        where _before.Known is not null && !_known.Contains(TrialBaseline.Fault(code, report.Node))
        where code is NodeWarning.DuplicateAddress or NodeWarning.RouteShadowed ? _altered.Count > 0
            : code == NodeWarning.PathUnusable && _before.Staging.Order is RolloutOrder.PathsFirst or RolloutOrder.Together
                && _view.Status.Topology.Paths.All(path => WarningDescriptors.Names(report.Warnings, code, path.Name))
        select Certain($"{report.Node} warns: {Sentence.Reported(warning)}");

    /// <summary>A group whose stop has failed may well be serving.</summary>
    private Sentence NotRunning(string group) =>
        _view.Group(group)?.Reports.FirstOrDefault(r => r.Report.State == GroupState.Blocked) is (var node, { } blocked)
            ? (Sentence)$"{group} cannot be stopped on {node}: {Sentence.Reported(blocked.Error)}"
        : Failure(group, _updated) is { } failure ? Failed(group, failure)
        : $"{group} is not running on any node";

    private Sentence Failed(string group, (string Node, string Resource, Sentence Error) failure) => _view.OwnerOf(group) is null
        ? (Sentence)$"{group} is not running on any node; its resource {failure.Resource} failed on {failure.Node} ({failure.Error})"
        : $"the resource {failure.Resource} of {group} failed on {failure.Node} ({failure.Error})";

    /// <summary>The newest since the rollout began. The rollback may remove the resource, and its error with it.</summary>
    private (string Node, string Resource, Sentence Error)? Failure(string name, IEnumerable<NodeReport> reports) => (
        from report in reports
        from state in report.Groups
        where state.Group == name
        // A failed start is counted only after the stop that follows it.
        let last = report.ResourceFailures?.Where(f => f.Group == name && report.At - f.Since <= _view.Status.At - _before.StartedAt)
            .MaxBy(f => f.Since)
        let resource = last?.Resource ?? state.FailedResource
        let error = last?.Detail ?? state.Error
        where resource is not null && error is not null
        orderby last?.Since descending
        select ((string, string, Sentence)?)(report.Node, resource, Sentence.Reported(error))).FirstOrDefault();
}
