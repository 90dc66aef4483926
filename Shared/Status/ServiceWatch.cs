using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

public enum ServiceResult
{
    /// <summary>What was served still is, except what the plan said would stop.</summary>
    Confirmed,

    /// <summary>A node does not report, or another change has followed.</summary>
    Unknown,
    Lost,
}

/// <summary>Follows a committed change until it is known whether it has ended a service unannounced. It has no clock and no I/O.</summary>
public sealed class ServiceWatch
{
    private const int MostReasons = 5;

    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestRepair = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(15);

    private readonly ClusterView _before;
    private readonly TopologyPlan _plan;
    private readonly long _revision;
    private readonly HashSet<(string Kind, string Subject)> _expected;
    private readonly HashSet<string> _known;
    private readonly HashSet<(string Node, string Group)> _failed = [];
    private AnswerWatch? _answers;
    private MissingAnswer? _missing;
    private int _relapses;
    private TimeSpan _heardAt;
    private TimeSpan? _wellSince;
    private TimeSpan? _stuckSince;

    public ServiceWatch(ClusterView before, TopologyPlan plan, long revision)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(plan);
        (_before, _plan, _revision) = (before, plan, revision);
        _known = new(before.Problems.Select(KeyOf), StringComparer.Ordinal);
        _expected = [.. before.Groups.SelectMany(Running)];
        _expected.UnionWith(before.Services.Where(s => s.Director is not null).Select(s => (ImpactKind.Service, s.Declared.Name)));
        _expected.ExceptWith(plan.Impacts.Where(impact => impact.Effect == ImpactEffect.Stop).Select(i => (i.Kind, i.Subject)));
    }

    /// <value>The change is to end an outage, so its checks get the time to pass again.</value>
    public bool IsRepair { get; init; }

    /// <value>False: the change has nothing to lose.</value>
    public bool IsNeeded => _plan.Changes.Select(change => change.Pointer.Split('/')).Any(path =>
        path is [_, "groups", _, "resources", _, "address"] || (_expected.Count > 0 && path is not [_, "description" or "alerts", ..]));

    /// <summary>The problems that have appeared since the change, causes first.</summary>
    public IEnumerable<string> Reasons(ClusterView now)
    {
        ArgumentNullException.ThrowIfNull(now);
        return New(now).Where(problem => problem.Severity > ProblemSeverity.Info).Take(MostReasons).Select(problem => problem.Message)
            .Concat(_missing is { IsLost: true } ? [_missing.Text.ToString()] : []);
    }

    /// <summary>Null: look again.</summary>
    /// <param name="age">Of the change.</param>
    public ServiceResult? Next(ClusterView now, TimeSpan age)
    {
        ArgumentNullException.ThrowIfNull(now);
        if (now.Status.Cluster.Revision > _revision || age > Longest)
            return ServiceResult.Unknown;
        if (now.Status.Nodes.Any(node => _before.IsReporting(node.Name) && now.ReportOf(node.Name)?.RevisionNumber != _revision))
            return age - _heardAt > LongestSilence ? ServiceResult.Unknown : null;
        _heardAt = age;
        var down = now.Groups.Where(group => group.IsWanted && IsDown(group)).ToList();
        _missing = (_answers ??= AnswersUnder(now.Status.Topology)).Look(now, age);
        var isWell = down is [] && !New(now).Any(IsLoss) && _missing is not { IsLost: true };
        _failed.UnionWith(now.Groups.SelectMany(g => g.Reports).Where(on => HasFailed(now, on))
            .Select(on => (on.Node, on.Report.Group)));
        if (_wellSince is not null && down.Exists(group => _failed.Any(one => one.Group == group.Name)) && ++_relapses > 1)
            return ServiceResult.Lost; // it starts, and dies again and again
        _wellSince = isWell ? _wellSince ?? age : null;
        _stuckSince = isWell || IsBusy(now, down) ? null : _stuckSince ?? age;
        return age - _wellSince >= SettlingTimes.Quiet(now.Status.Topology, _plan) && _missing is null
            ? ServiceResult.Confirmed
            : age - _stuckSince >= (IsRepair ? LongestRepair : SettlingTimes.Grace(now.Status.Topology, _plan, down)) ? ServiceResult.Lost
            : null;
    }

    private static string KeyOf(ClusterProblem problem) =>
        $"{problem.Severity} {ClusterProblem.KeyOf(problem.Code, problem.Subject, problem.Item)}";

    /// <summary>An incomplete group runs without its last resources.</summary>
    private static IEnumerable<(string, string)> Running(GroupView group) => PartsOf(group.Reports.SelectMany(on => on.Report switch
    {
        { RunsUpTo: { } last, DeferredEdit: null } => group.Enabled.Resources.Reverse().SkipWhile(resource => resource.Name != last),
        { State: GroupState.Started } => group.Enabled.Resources,
        _ => [],
    }));

    /// <summary>By the names that a plan's impacts have, which outlast the renaming of a group.</summary>
    private static IEnumerable<(string, string)> PartsOf(IEnumerable<Resource> resources) => resources
        .Where(resource => resource is not DirectorResource && !GroupConditions.IsStoredScript(resource))
        .Select(resource => resource is IpResource vip ? (ImpactKind.Vip, vip.Address) : (ImpactKind.Resource, resource.Name));

    /// <summary>A stop that the plan announces may be that of the program behind a VIP.</summary>
    private AnswerWatch AnswersUnder(ClusterTopology after)
    {
        var stops = _plan.Impacts.Where(impact => impact.Effect == ImpactEffect.Stop).ToList();
        var expected = ExpectedAnswer.Of(_before, after).Where(one => !stops.Exists(stop =>
            stop.Subject == one.Address || stop.Subject == one.Service || (stop.Kind == ImpactKind.Resource && stop.Group == one.Group)));
        var isAffected = IsRepair || SettlingTimes.NeedsAnswers(_plan);
        return new([.. expected], _ => isAffected);
    }

    private bool IsDown(GroupView group) => PartsOf(group.Enabled.Resources).Except(Running(group)).Any(_expected.Contains);

    /// <summary>Whether the group has failed since the change. An agent that has restarted meanwhile counts its uptime anew.</summary>
    private bool HasFailed(ClusterView now, (string Node, GroupReport Report) on)
    {
        if (_before.ReportOf(on.Node) is not { } earlier)
            return false;
        var changedAtMs = now.ReportOf(on.Node)?.Incarnation == earlier.Incarnation ? earlier.UptimeMs : 0;
        return on.Report.FailedAtUptimeMs > changedAtMs;
    }

    /// <summary>A wait, a stop or a node's first attempt to start is under way. Each ends within its own timeout.</summary>
    private bool IsBusy(ClusterView now, List<GroupView> down) =>
        down.Exists(group => group.Plan is
        {
            WaitingFor: WaitReasons.LeaseGrants or WaitReasons.Watchdog or WaitReasons.Migration or WaitReasons.Fencing
                or WaitReasons.Conditions,
            Remedies: [],
        })
        || now.Groups.SelectMany(group => group.Reports)
            .Any(on => on.Report.State is GroupState.Starting or GroupState.Stopping && !_failed.Contains((on.Node, on.Report.Group)));

    private IEnumerable<ClusterProblem> New(ClusterView now) => now.Problems.Where(problem => !_known.Contains(KeyOf(problem)));

    /// <summary>Of a virtual service, or of a VIP whose group runs.</summary>
    private bool IsLoss(ClusterProblem problem) => ClientOutcome.IsOutage(problem)
        && _expected.Contains(problem.SubjectKind == SubjectKind.Service
            ? (ImpactKind.Service, problem.Subject)
            : (ImpactKind.Vip, problem.Data.GetValueOrDefault("address", "")));
}
