using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>What the portal has to do next for a rollout.</summary>
internal abstract record RolloutStep
{
    /// <param name="Without">The released nodes that have not reported the revision yet.</param>
    internal sealed record Watch(IReadOnlyList<string> Without, TrialFinding? Finding) : RolloutStep;

    /// <summary>The released nodes are well, and these must reconnect before the next stage.</summary>
    internal sealed record Await(IReadOnlyList<string> Away) : RolloutStep;

    /// <param name="Nodes">Null: the rollout is over, and the revision is in force.</param>
    internal sealed record Release(IReadOnlyList<string>? Nodes) : RolloutStep;

    internal sealed record RollBack(Sentence Harm) : RolloutStep;
}

/// <summary>The decisions of a staged rollout. It has no clock and no I/O, so the simulator runs it on virtual time.</summary>
internal sealed class Rollout(TrialBaseline baseline)
{
    public static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    /// <summary>How long an agent may take to reconnect.</summary>
    public static readonly TimeSpan ReturnTimeout = TimeSpan.FromSeconds(60);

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

    private readonly AnswerWatch _answers = new(baseline.Answers, one =>
        baseline.Staging.Groups.Contains(one.Group, StringComparer.Ordinal)
        || baseline.Staging.Services.Contains(one.Service, StringComparer.Ordinal));

    private Stage? _stage;

    /// <param name="view">Its topology is that of the staged revision.</param>
    /// <param name="released">The nodes that have been given the revision.</param>
    public RolloutStep Next(ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        var step = baseline.Staging.Order == RolloutOrder.Immediate ? new RolloutStep.Release(Nodes: null)
            : Decide(_stage ??= new(now), view, released, now);
        if (step is RolloutStep.Release)
            _stage = null; // if the release cannot be stored, the same nodes are watched again
        return step;
    }

    private RolloutStep Decide(Stage stage, ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        var next = TrialWaves.Next(view, baseline.Staging, released);
        // Such a node would otherwise get the revision unwatched, or too late for a group that it is tied to.
        var away = baseline.Peers.Keys.Where(node => !released.Contains(node) && !view.IsReporting(node)
            && now - _awaited.GetValueOrDefault(node, now) < ReturnTimeout).ToList();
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
        var without = TrialJudge.Without(baseline, view, released);
        var finding = TrialJudge.Of(baseline, view, released, isLast, now - stage.StartedAt);
        if (finding?.Kind == FindingKind.Stalled)
        {
            // The revision is not the cause, and may be the repair.
            var rest = TrialWaves.Next(view, baseline.Staging with { Order = RolloutOrder.Together }, released);
            return rest.Count > 0 ? new RolloutStep.Release(rest) : new RolloutStep.RollBack(finding.Text);
        }

        var missing = isLast && without.Count == 0 ? _answers.Look(view, view.Status.At - baseline.StartedAt) : null;
        if (missing is { IsLost: true } && finding is null)
            finding = new(FindingKind.Suspect, missing.Text);
        stage.Note(finding, isWell: finding is null && without.Count == 0, now);
        finding ??= missing is null ? null : new(FindingKind.Pending, missing.Text); // the quiet time runs meanwhile
        if (finding is not null
            && (finding.Kind == FindingKind.Certain || stage.Suspected >= baseline.Watch || now - stage.StartedAt >= LongestStage))
            return new RolloutStep.RollBack(finding.Text);
        if (without.Count > 0 && now - stage.StartedAt >= TakeTimeout)
            return new RolloutStep.RollBack($"{string.Join(", ", without)} did not accept it within {TakeTimeout.TotalSeconds:0} s");
        var hasPassed = missing is null && stage.WellSince + Quiet(isLast) is { } end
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

    private sealed class Stage(DateTimeOffset startedAt)
    {
        private DateTimeOffset? _suspectedAt;

        public DateTimeOffset StartedAt => startedAt;

        public DateTimeOffset? WellSince { get; private set; }

        /// <value>How long harm has lasted. The time of starts and stops under way does not count.</value>
        public TimeSpan Suspected { get; private set; }

        public void Note(TrialFinding? finding, bool isWell, DateTimeOffset now)
        {
            var isSuspect = finding?.Kind == FindingKind.Suspect;
            Suspected = finding is null ? TimeSpan.Zero : Suspected + (isSuspect ? now - (_suspectedAt ?? now) : TimeSpan.Zero);
            _suspectedAt = isSuspect ? now : null;
            WellSince = isWell ? WellSince ?? now : null;
        }
    }
}
