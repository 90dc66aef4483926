using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>Releases a revision in stages, and has any harm undone: a lost service, a lost failover, or a new part that fails.</summary>
internal sealed class StagedPolicy(StagedBaseline baseline) : IRolloutPolicy
{
    private static readonly TimeSpan LongestFirstCheck = TimeSpan.FromSeconds(15);

    /// <summary>How long a node may take to report a revision that it was given.</summary>
    private static readonly TimeSpan TakeTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Enough for a director to begin its new checks, and for an agent to open its new paths.</summary>
    private static readonly TimeSpan ShortWatch = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The agents end each start, stop and check by its timeout. This ends a stage in which they follow each other for ever.
    /// </summary>
    private static readonly TimeSpan LongestStage = TimeSpan.FromHours(1);

    /// <summary>Since when each node has been waited for. It outlasts a stage, so that no node is waited for twice.</summary>
    private readonly Dictionary<string, DateTimeOffset> _awaited = new(StringComparer.Ordinal);

    private Stage? _stage;

    public IReadOnlyDictionary<string, string> Owners => baseline.Owners;

    public void JudgeAnew() => _stage = null;

    /// <summary>The portal's status and alerts go on watching, so the operation ends with the move back.</summary>
    public RolloutPhase Recovery(ClusterView view, long rollback, TimeSpan age) => RolloutPhase.Undone;

    public RolloutStep Next(ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        var step = baseline.Staging.Order == RolloutOrder.Immediate ? new RolloutStep.Release(Nodes: null)
            : Decide(_stage ??= new(now, new HarmWatch(new AnswerWatch(baseline.Answers, IsAffected))), view, released, now);
        if (step is RolloutStep.Release)
            _stage = null; // if the release cannot be stored, the same nodes are watched again
        return step;
    }

    private bool IsAffected(ExpectedAnswer answer) => baseline.Staging.Groups.Contains(answer.Group, StringComparer.Ordinal)
        || baseline.Staging.Services.Contains(answer.Service, StringComparer.Ordinal);

    private RolloutStep Decide(Stage stage, ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        var next = TrialWaves.Next(view, baseline.Staging, released);
        // Such a node would otherwise get the revision unwatched, or too late for a group that it is tied to.
        var away = baseline.Peers.Keys.Where(node => !released.Contains(node) && !view.IsReporting(node)
            && now - _awaited.GetValueOrDefault(node, now) < Rollout.ReturnTimeout).ToList();
        if (released.Count > 0 && Watch(stage, view, released, isLast: next.Count + away.Count == 0, now) is { } watching)
            return watching;
        if (away.Count == 0 || (next.Count > 0 && baseline.Staging.Groups.Count == 0))
            return new RolloutStep.Release(next.Count > 0 ? next : null);
        away.ForEach(node => _awaited.TryAdd(node, now));
        return new RolloutStep.Await(away);
    }

    /// <summary>Null: the released nodes have been well for long enough.</summary>
    private RolloutStep? Watch(Stage stage, ClusterView view, IReadOnlySet<string> released, bool isLast, DateTimeOffset now)
    {
        var age = now - stage.StartedAt;
        var judge = new Harm(baseline, baseline.ScopeOf(released, isLast, age), view);
        var findings = judge.Findings();
        if (isLast && age < LongestFirstCheck)
            findings.AddRange(UncheckedServers(view));
        stage.Watch.Note(judge, findings, view, age);

        var without = judge.Without;
        var finding = stage.Watch.Finding;
        if (finding?.Kind == FindingKind.Stalled)
        {
            // The revision is not the cause, and may be the repair.
            var rest = TrialWaves.Next(view, baseline.Staging with { Order = RolloutOrder.Together }, released);
            return rest.Count > 0 ? new RolloutStep.Release(rest) : new RolloutStep.RollBack(finding.Text);
        }

        if (stage.Watch.Missing is { } missing)
            finding ??= new(FindingKind.Pending, missing.Text);
        if (finding is not null && (stage.Watch.HasLasted(baseline.Watch) || age >= LongestStage))
            return new RolloutStep.RollBack(finding.Text);
        if (without.Count > 0 && age >= TakeTimeout)
            return new RolloutStep.RollBack($"{string.Join(", ", without)} did not accept it within {TakeTimeout.TotalSeconds:0} s");
        var hasPassed = finding is null && stage.StartedAt + stage.Watch.WellSince + Quiet(isLast) is { } end
            && view.Status.Nodes.Where(n => released.Contains(n.Name) && baseline.Peers.ContainsKey(n.Name)).All(n => n.ReportedAt >= end);
        return hasPassed ? null : new RolloutStep.Watch(without, finding);
    }

    /// <summary>How long a stage must be without a finding. Altered resources start only in the last.</summary>
    private TimeSpan Quiet(bool isLast) => baseline.Staging switch
    {
        { Order: RolloutOrder.PathsFirst } when !isLast => ShortWatch,
        var staging => new[]
        {
            staging.Order == RolloutOrder.Services ? ShortWatch : baseline.Watch, staging.FirstChecks,
            isLast ? staging.FirstMonitors : TimeSpan.Zero,
        }.Max(),
    };

    /// <summary>The self-test can try a new real server only once its check has put it into the table.</summary>
    private IEnumerable<HarmFinding> UncheckedServers(ClusterView view) =>
        from added in baseline.NewServers
        from report in view.Reports
        where report.Checks.Any(c => c.Service == added.Service && c.RealServer == added.Server && c.State == CheckState.Unknown)
        select new HarmFinding(FindingKind.Pending, $"{added.Server} has no result on {report.Node} yet");

    private sealed record Stage(DateTimeOffset StartedAt, HarmWatch Watch);
}
