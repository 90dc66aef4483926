using System.Globalization;
using ClusterPortal.Agent.Core.Editing;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.WhatIf;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.Trials;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>Says what a change would do before it is made. Changes nothing.</summary>
public sealed class PlanService(
    TopologyService topologies, WhatIfService whatIf, ReadinessService readiness, EventStore events, LiveClusters live, AgentReview agents,
    Situations situations, OperationStore operations, TimeProvider time)
{
    private const int MostLateness = 20;

    /// <param name="askNodes">Whether nodes may check the draft, and run agents for their metadata: only for an admin.</param>
    public async Task<Answer<TopologyPlan>> PlanAsync(
        string cluster, ClusterTopology topology, bool askNodes, CancellationToken cancellationToken)
    {
        var checkedPlan = topologies.Plan(cluster, topology);
        if (checkedPlan.Value is not { } plan || TopologyRules.Forbid(plan.Problems) || plan.Changes.Count == 0 || live.Find(cluster) is not { } there)
            return checkedPlan;
        topology = TopologySecrets.Restore(topology, there.Head.Topology).Topology; // else *** would count as a change
        return Answers.Ok(await PlanChangeAsync(plan, there, topology, askNodes, cancellationToken));
    }

    public async Task<Answer<TopologyPlan>> PlanRollbackAsync(
        string cluster, long number, bool askNodes, CancellationToken cancellationToken)
    {
        var target = await topologies.RollbackTargetAsync(cluster, number, cancellationToken);
        if (target.Error is { } error)
            return new(null, error);
        var (there, topology) = target.Value!;
        var plan = new TopologyPlan(ProblemLimits.First(TopologyRules.Check(topology)),
            TopologyDiff.Compute(there.Head.Topology, topology, there.Head.MarksSince(number)));
        return Answers.Ok(TopologyRules.Forbid(plan.Problems) || plan.Changes.Count == 0 ? plan
            : await PlanChangeAsync(plan, there, topology, askNodes, cancellationToken));
    }

    /// <summary>An action that can interrupt nothing has an empty plan.</summary>
    public async Task<Answer<TopologyPlan>> PlanActionAsync(string cluster, OperationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<TopologyPlan>(cluster);
        (request, var unused) = ActionInput.Of(request, there.Head.Topology);
        if (!OperationRequest.HasPlan(request.Kind))
            return Answers.Ok(new TopologyPlan(unused, []));
        var situation = await situations.OfAsync(there, cancellationToken);
        var action = new ActionPlanner(request, situation.Status).Plan();
        if (action.Error is { } error)
            return new(null, error);
        var draft = action.Value!.Change?.Invoke(situation.Newest);
        var plan = await CompleteAsync(new(unused, TopologyDiff.Compute(situation.Newest, draft ?? situation.Newest)), there,
            ForecastOf(situation, request, action.Value), draft, isEdit: false, cancellationToken);
        return Answers.Ok(action.Value.AddTo(plan));
    }

    /// <summary>Only the cancellation of a rollout changes the cluster. Any other has an empty plan.</summary>
    public async Task<Answer<TopologyPlan>> PlanCancelAsync(string cluster, Guid operation, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<TopologyPlan>(cluster);
        if (await operations.FindAsync(there.Head.Id, operation, cancellationToken) is null)
            return Answers.Not<TopologyPlan>(Codes.NotFound, $"Cluster \"{cluster}\" has no operation {operation}.");
        var situation = await situations.OfAsync(there, cancellationToken);
        if (Previous(there, situation, operation) is not { } previous)
            return Answers.Ok(new TopologyPlan([], []) { Consent = TopologyPlan.NoImpact });
        var plan = new TopologyPlan([], TopologyDiff.Compute(situation.Newest, previous));
        return Answers.Ok(await CompleteAsync(plan, there, situation.OfCancellation(previous), draft: null, isEdit: false,
            cancellationToken));
    }

    /// <summary>What the nodes find in a draft.</summary>
    internal async Task<DraftReview> ReviewAsync(LiveCluster cluster, ClusterTopology draft, CancellationToken cancellationToken) =>
        await agents.ReviewAsync(cluster, (await situations.OfAsync(cluster, cancellationToken)).Due, draft, cancellationToken);

    /// <summary>Only what a valid change would interrupt.</summary>
    internal async Task<Outlook> OutlookAsync(
        LiveCluster cluster, ClusterTopology draft, DraftReview review, CancellationToken cancellationToken) =>
        await OutlookAsync((await situations.OfAsync(cluster, cancellationToken)).OfChange(draft, review), cancellationToken);

    internal async Task<Outlook> ActionOutlookAsync(LiveCluster cluster, OperationRequest request, CancellationToken cancellationToken)
    {
        var situation = await situations.OfAsync(cluster, cancellationToken);
        return OperationRequest.HasPlan(request.Kind) && new ActionPlanner(request, situation.Status).Plan().Value is { } action
            ? await OutlookAsync(ForecastOf(situation, request, action), cancellationToken)
            : Outlook.Harmless;
    }

    internal async Task<Outlook> CancelOutlookAsync(LiveCluster cluster, Guid operation, CancellationToken cancellationToken)
    {
        var situation = await situations.OfAsync(cluster, cancellationToken);
        return Previous(cluster, situation, operation) is { } previous
            ? await OutlookAsync(situation.OfCancellation(previous), cancellationToken)
            : Outlook.Harmless;
    }

    /// <summary>The topology to which the operation returns if it is cancelled; null: it is no rollout that can be.</summary>
    private static ClusterTopology? Previous(LiveCluster cluster, Situation situation, Guid operation) =>
        cluster.Head.Trial is { } trial
        && situation.Status.Operations.Any(o => o.Id == operation && o is { Kind: OperationKind.Apply, MayCancel: true })
            ? SecretMark.AddTo(CanonicalJson.ReadStored(trial.Base.Document), cluster.Head.MarksSince(trial.Base.Number))
            : null;

    private static Forecast ForecastOf(Situation situation, OperationRequest request, ActionPlan action) => action.Change is { } change
        ? situation.OfChange(change(situation.Newest), DraftReview.None, request)
        : situation.OfAction(request);

    private async Task<Outlook> OutlookAsync(Forecast forecast, CancellationToken cancellationToken) =>
        forecast.WithoutPrediction() ?? (await whatIf.AloneAsync(forecast.Predict, cancellationToken)).Outlook;

    private async Task<TopologyPlan> PlanChangeAsync(
        TopologyPlan plan, LiveCluster cluster, ClusterTopology draft, bool askNodes, CancellationToken cancellationToken)
    {
        var review = askNodes ? await ReviewAsync(cluster, draft, cancellationToken) : DraftReview.None;
        var forecast = (await situations.OfAsync(cluster, cancellationToken)).OfChange(draft, review);
        plan = plan with { Problems = [.. plan.Problems, .. review.Problems], Notes = review.Notes };
        return await CompleteAsync(plan, cluster, forecast, draft, isEdit: true, cancellationToken);
    }

    /// <param name="draft">The revision that it would ask to save; null: none.</param>
    /// <param name="isEdit">It may be staged, and has a readiness.</param>
    private async Task<TopologyPlan> CompleteAsync(
        TopologyPlan plan, LiveCluster cluster, Forecast forecast, ClusterTopology? draft, bool isEdit, CancellationToken cancellationToken)
    {
        var (status, delta, newest) = (forecast.Status, forecast.Delta, cluster.Head);
        var (before, after) = (delta.Before, delta.After);
        var (outcome, outlook) = await whatIf.AloneAsync(forecast.Play, cancellationToken);
        var removal = new RemovalReview(status, before, after, time.GetUtcNow());
        var planner = new ChangePlanner(removal.Status, before, after, outcome, removal.Correct(outcome.Answer.Groups));
        var timing = before.Timing == after.Timing ? null
            : new TimingReview(before.Timing, after.Timing, await LatenessAsync(cluster, cancellationToken));
        var staging = isEdit ? Staging.Of(ClusterView.Of(status), delta) : new() { Order = RolloutOrder.Together };
        var refusal = draft is null || plan.Changes.Count == 0 ? null : await topologies.RefusalAsync(cluster, draft, cancellationToken);
        var problems = plan.Problems.Where(problem => !ArmedWatchdogs.Refute(problem, after, ClusterView.Of(status))).ToList();
        return plan with
        {
            Problems = [.. Standing.Mark(problems, newest.Topology), .. removal.Warnings, .. timing is null ? [] : TooTight(timing)],
            Impacts = outlook.Impacts,
            LatentImpacts = outlook.Latent,
            Caveats = outlook.Caveats,
            Consent = Consent.To(outlook),
            Refusal = refusal?.Message,
            Nodes = planner.Nodes(staging),
            Moves = planner.Moves(),
            Hurt = planner.Hurt(),
            Timing = timing,
            Readiness = !isEdit ? null : Standing.Mark(
                await readiness.AfterAsync(status, before, after, outcome.Answer.Groups, cancellationToken), status.Readiness),
            Notes = [.. Unfinished(newest, draft is not null && refusal is null), .. outcome.Answer.Notes, .. planner.Restarts(),
                .. Unstaged(staging), .. LongLeases(timing), .. plan.Notes, .. AnycastNotes.Of(before, after),
                .. VirtualMacNotes.Of(before, after), .. Drains.Notes(planner.Hurt(), after)],
        };
    }

    private static IEnumerable<string> Unfinished(ClusterHead head, bool isSaved) => isSaved && head.Trial is not null
        ? [Sentence.Text($"The rollout of revision {head.Revision.Number} was not finished. "
            + $"This change also gives its edits to the nodes that lack them.")]
        : [];

    private static IEnumerable<string> Unstaged(Staging staging) => staging.Obstacle is not { } why ? []
        : staging.Order == RolloutOrder.PathsFirst
            ? [Sentence.Text($"This change cannot be staged: {why}. A rollout lets a spare node, if there is one, open the new paths. "
                + $"It then gives the change to all others at once, and rolls it back if it does harm.")]
        : [Sentence.Text($"This change cannot be staged: {why}. "
            + $"A rollout gives it to all nodes at once, and rolls it back if it does harm.")];

    private static IEnumerable<string> LongLeases(TimingReview? timing) => timing?.Now.DeadtimeMs > timing?.Proposed.DeadtimeMs + 5_000
        ? [Sentence.Text($"Leases that were granted under the previous deadtime stay valid. "
            + $"For up to {timing!.Now.DeadtimeMs / 1_000} s, a failover waits for them.")]
        : [];

    /// <summary>Late heartbeats of the history: each was borne, so the longest says what deadtime must bear.</summary>
    private async Task<IReadOnlyList<HeartbeatLateness>> LatenessAsync(LiveCluster cluster, CancellationToken cancellationToken)
    {
        var late = await events.PageAsync(cluster.Head.Id, cluster.Head.Name, new(Kind: EventKind.HeartbeatLate, Limit: EventStore.MaxPage), cancellationToken);
        return [.. late.Events
            .GroupBy(e => (e.Node, Peer: e.Data.GetValueOrDefault("peer") ?? ""))
            .Select(g => new HeartbeatLateness(g.Key.Node, g.Key.Peer, g.Max(e => double.TryParse(e.Data.GetValueOrDefault("intervalMs"), CultureInfo.InvariantCulture, out var ms) ? ms : 0), g.Count()))
            .OrderByDescending(l => l.LongestMs).Take(MostLateness)];
    }

    private static IEnumerable<ValidationProblem> TooTight(TimingReview timing) => timing.Lateness
        .Where(l => l.LongestMs >= timing.Proposed.DeadtimeMs)
        .Select(l => ValidationProblem.Of("/timing/deadtimeMs", "deadtime-below-lateness",
            $"{l.Node} once received no heartbeat from {l.Peer} for {l.LongestMs:0} ms while {l.Peer} was running. With a deadtime of {timing.Proposed.DeadtimeMs} ms it would have been declared dead.", "warning"));
}
