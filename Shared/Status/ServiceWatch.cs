using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

public enum ServiceResult
{
    /// <summary>What was served still is, except what the plan said would stop.</summary>
    Confirmed,

    /// <summary>A node does not report, or another change has followed, and no loss by this change is known.</summary>
    Unknown,
    Lost,
}

/// <summary>Follows a plain change until the judge shows whether it has ended a service unannounced. It has no clock and no I/O.</summary>
public sealed class ServiceWatch
{
    private const int MostReasons = 5;

    /// <summary>Beyond the deadtime, after which a lost node is no member and the others' reports are enough.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestRepair = TimeSpan.FromSeconds(30);

    /// <summary>It outlasts a start that hangs until the cap on a unit's own time, so that such a change is still undone.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(ResourceTimeouts.LongestOwnMs) + TimeSpan.FromMinutes(10);

    private readonly ClusterView _before;
    private readonly TopologyPlan _plan;
    private readonly long _revision;
    private readonly HashSet<string> _known;
    private readonly List<ExpectedAnswer> _expected = [];
    private readonly EditedGroups _edited;
    private HarmBaseline? _baseline;
    private AnswerWatch? _answers;
    private HarmWatch? _watch;
    private List<HarmFinding> _findings = [];
    private List<Impact> _otherStops = [];
    private int _relapses;
    private TimeSpan _heardAt;
    private TimeSpan _startingAt;

    public ServiceWatch(ClusterView before, TopologyPlan plan, long revision)
    {
        (_before, _plan, _revision) = (before.WithoutWatch, plan, revision);
        _known = new(_before.Problems.Select(KeyOf), StringComparer.Ordinal);
        _edited = new(_before, plan);
    }

    /// <value>The change is to end an outage, so its checks get the time to pass again.</value>
    public bool IsRepair { get; init; }

    /// <value>False: the change has nothing to lose.</value>
    public bool IsNeeded => _plan.Changes.Select(change => change.Pointer.Split('/')).Any(path =>
        path is [_, "groups", _, "resources", _, "address"] || (!Kept.IsEmpty && path is not [_, "description" or "alerts", ..]));

    /// <value>What the last look has found, and does not undo the change: a lost standby, or a new check that fails.</value>
    public IEnumerable<string> Warnings => _findings.Where(finding => finding is { Loss: Loss.Failover, Kind: FindingKind.Suspect })
        .Select(finding => finding.Text).Concat(_answers?.Unproven ?? []).Take(MostReasons).Select(Sentence.Text);

    private ServedParts Kept => field ??= ServedParts.Of(_before, _plan);

    private AddedResources Added => field ??= new(_before, Kept);

    /// <summary>The problems that have appeared since the change, causes first.</summary>
    public IEnumerable<string> Reasons(ClusterView now)
    {
        now = now.WithoutWatch;
        var problems = now.Problems.Where(problem => problem.Severity > ProblemSeverity.Info && !_known.Contains(KeyOf(problem)));
        string[] lost = _watch?.Missing is { IsLost: true } missing ? [Sentence.Text(missing.Text)] : [];
        var unreported = Kept.DeadAndUnmanagedIn(now).Take(MostReasons).Select(dead => Sentence.Text(dead.Message));
        return [.. problems.Take(MostReasons).Select(problem => problem.Message), .. unreported, .. lost, .. Warnings];
    }

    /// <summary>Null: look again.</summary>
    /// <param name="age">Of the change.</param>
    public ServiceResult? Next(ClusterView now, TimeSpan age)
    {
        now = now.WithoutWatch;
        if (age > Longest)
            return ServiceResult.Unknown;
        var silent = SilentIn(now);
        if (silent.Exists(node => !now.HasQuorum || now.Members.Contains(node)))
        {
            var deadtime = TimeSpan.FromMilliseconds(now.Status.Topology.Timing.DeadtimeMs);
            return age - _heardAt > LongestSilence + deadtime ? ServiceResult.Unknown : null;
        }

        _heardAt = age;
        var isFollowed = now.Status.Cluster.Revision > _revision;
        var isDisturbed = !IsRepair && (isFollowed || silent.Count > 0);
        var otherStops = isDisturbed ? new OtherCauses(_before, _plan, now, isFollowed).Stops() : [];
        var result = Judge(BaselineWithout(otherStops, now), now, age);
        return isDisturbed && result == ServiceResult.Confirmed ? ServiceResult.Unknown : result;
    }

    /// <summary>The nodes that reported before the change, and do not report the newest revision.</summary>
    public List<string> SilentIn(ClusterView now)
    {
        var newest = Math.Max(_revision, now.Status.Cluster.Revision);
        var expected = now.Status.Nodes.Select(node => node.Name).Where(_before.IsReporting);
        return [.. expected.Where(node => now.ReportOf(node)?.RevisionNumber != newest)];
    }

    private static string KeyOf(ClusterProblem problem) =>
        $"{problem.Severity} {ClusterProblem.KeyOf(problem.Code, problem.Subject, problem.Item)}";

    /// <summary>The watch goes on when the other stops change, because a loss that is none of them has lasted all the while.</summary>
    /// <param name="otherStops">Those that must not be blamed on this change.</param>
    private HarmBaseline BaselineWithout(List<Impact> otherStops, ClusterView now)
    {
        if (_baseline is not null && otherStops.SequenceEqual(_otherStops))
            return _baseline;
        _otherStops = otherStops;
        var excusing = _plan with { Impacts = [.. _plan.Impacts, .. otherStops] };
        _baseline = HarmBaseline.OfPlan(_before, now.Status.Topology, excusing, _revision);
        _expected.Clear();
        _expected.AddRange(_baseline.Answers);
        return _baseline;
    }

    private ServiceResult? Judge(HarmBaseline baseline, ClusterView now, TimeSpan age)
    {
        var topology = now.Status.Topology;
        _answers ??= new AnswerWatch(_expected, IsRepair ? _ => true : new Rerouting(topology, _plan).Affects);
        _watch ??= new HarmWatch(_answers);

        var judge = new Harm(baseline, ScopeOf(now, age), now);
        _findings = judge.Findings();
        var losses = _findings.FindAll(finding => finding.Loss == Loss.Service);
        if (!IsRepair && now.Status.Cluster.Revision <= _revision) // a later revision may have added them
            losses.AddRange(Added.Findings(now));
        var hasCrashed = _edited.HasNewFailure(now, Kept);
        if (_watch.WellSince is not null && (hasCrashed || losses.Exists(loss => loss.FollowsFailure)))
            _relapses++;
        _watch.Note(judge, losses, now, age);

        var keepsDying = _relapses > 1;
        var grace = IsRepair ? LongestRepair : SettlingTimes.Grace(topology, _plan, baseline.Kept.DownIn(now));
        if (keepsDying || _watch.HasLasted(grace))
            return ServiceResult.Lost;
        if (hasCrashed || _edited.AreStarting(now))
            _startingAt = age;
        var quiet = SettlingTimes.Quiet(topology, _plan);
        var isQuiet = age - _watch.WellSince >= quiet && age - _startingAt >= quiet;
        return isQuiet && _watch.Missing is null ? ServiceResult.Confirmed : null;
    }

    /// <summary>One stage with all nodes and groups. The watch may have begun late, so the agents' uptimes tell the stage's age.</summary>
    private HarmScope ScopeOf(ClusterView now, TimeSpan age)
    {
        var reports = now.Reports.Where(report => _before.IsReporting(report.Node) && report.RevisionNumber >= _revision).ToList();
        var nodes = reports.Select(report => report.Node).ToHashSet(StringComparer.Ordinal);
        var altered = new Alterations { Groups = [.. now.Groups.Concat(_before.Groups).Select(group => group.Name)] };
        return new(altered, nodes, IsLast: true, reports.Select(SinceChange).Append(age).Max());
    }

    /// <summary>An agent that has restarted meanwhile counts its uptime anew.</summary>
    private TimeSpan SinceChange(NodeReport report)
    {
        var earlier = _before.ReportOf(report.Node)!;
        var changedAtMs = report.Incarnation == earlier.Incarnation ? earlier.UptimeMs : 0;
        return TimeSpan.FromMilliseconds(report.UptimeMs - changedAtMs);
    }
}
