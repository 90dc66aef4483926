using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Says what a change or an action would do, for the portal and for a node's own commands. Changes nothing.</summary>
internal sealed class RequestPlanner(IClusterAccess cluster)
{
    /// <summary>What the nodes find when they try a draft.</summary>
    public async Task<DraftReview> ReviewAsync(ClusterTopology draft, CancellationToken cancellationToken) =>
        await new AgentReview(cluster.Nodes).ReviewAsync(await cluster.ReadAsync(cancellationToken), draft, cancellationToken);

    /// <param name="validated">The draft's warnings and differences.</param>
    /// <param name="askNodes">Whether nodes may check the draft, and run agents for their metadata: only for an admin.</param>
    public async Task<TopologyPlan> PlanChangeAsync(
        TopologyPlan validated, ClusterTopology draft, bool askNodes, CancellationToken cancellationToken)
    {
        var review = askNodes ? await ReviewAsync(draft, cancellationToken) : DraftReview.None;
        var situation = await cluster.ReadAsync(cancellationToken);
        var plan = validated with { Problems = [.. validated.Problems, .. review.Problems], Notes = review.Notes };
        return await CompleteAsync(plan, situation, situation.OfChange(draft, review), draft, isEdit: true, cancellationToken);
    }

    /// <summary>An action that can interrupt nothing has an empty plan.</summary>
    public async Task<Answer<TopologyPlan>> PlanActionAsync(OperationRequest given, CancellationToken cancellationToken)
    {
        var situation = await cluster.ReadAsync(cancellationToken);
        var (request, unused) = ActionInput.Of(given, situation.Newest);
        if (!OperationRequest.HasPlan(request.Kind))
            return Answers.Ok(new TopologyPlan(unused, []));
        var action = new ActionPlanner(request, situation.Status).Plan();
        if (action.Error is { } error)
            return new(null, error);
        var draft = action.Value!.WholeChange?.Invoke(situation.Newest);
        var plan = await CompleteAsync(new(unused, TopologyDiff.Compute(situation.Newest, draft ?? situation.Newest)), situation,
            ForecastOf(situation, request, action.Value), draft, isEdit: false, cancellationToken);
        return Answers.Ok(action.Value.AddTo(plan));
    }

    /// <summary>The end of a rollout by a return to the previous topology.</summary>
    public Task<TopologyPlan> PlanCancellationAsync(Situation situation, ClusterTopology previous, CancellationToken cancellationToken) =>
        CompleteAsync(new([], TopologyDiff.Compute(situation.Newest, previous)), situation, situation.OfCancellation(previous),
            draft: null, isEdit: false, cancellationToken);

    /// <summary>Only what a valid change would interrupt.</summary>
    public async Task<Outlook> OutlookAsync(ClusterTopology draft, DraftReview review, CancellationToken cancellationToken) =>
        await OutlookAsync((await cluster.ReadAsync(cancellationToken)).OfChange(draft, review), cancellationToken);

    public async Task<Outlook> OutlookAsync(OperationRequest request, CancellationToken cancellationToken)
    {
        var situation = await cluster.ReadAsync(cancellationToken);
        return OperationRequest.HasPlan(request.Kind) && new ActionPlanner(request, situation.Status).Plan().Value is { } action
            ? await new TargetReview(cluster.Nodes, ClusterView.Of(situation.Status))
                .CorrectAsync(await OutlookAsync(ForecastOf(situation, request, action), cancellationToken), cancellationToken)
            : Outlook.Harmless;
    }

    public async Task<Outlook> OutlookAsync(Forecast forecast, CancellationToken cancellationToken) =>
        forecast.WithoutPrediction()
        ?? (await cluster.PredictAsync(() => forecast.Predict(cancellationToken), cancellationToken)).Outlook;

    private static Forecast ForecastOf(Situation situation, OperationRequest request, ActionPlan action) =>
        action.WholeChange is { } change
            ? situation.OfChange(change(situation.Newest), DraftReview.None, request)
            : situation.OfAction(request);

    /// <param name="draft">The revision that it would ask to save; null: none.</param>
    /// <param name="isEdit">It may be staged, and has a readiness.</param>
    private async Task<TopologyPlan> CompleteAsync(
        TopologyPlan plan, Situation situation, Forecast forecast, ClusterTopology? draft, bool isEdit,
            CancellationToken cancellationToken)
    {
        var (status, before, after) = (forecast.Status, forecast.Delta.Before, forecast.Delta.After);
        var (outcome, outlook) = await cluster.PredictAsync(() => forecast.Play(cancellationToken), cancellationToken);
        var removal = new RemovalReview(status, before, after, status.At);
        var planner = new ChangePlanner(removal.Status, before, after, outcome, removal.Correct(outcome.Answer.Groups));
        var keepsHeartbeats = before.Timing == after.Timing with { HoldMs = before.Timing.HoldMs };
        var timing = keepsHeartbeats ? null
            : TimingNotes.Review(before.Timing, after.Timing, await cluster.EventsAsync(EventKind.HeartbeatLate, cancellationToken));
        var view = ClusterView.Of(status);
        if (forecast.IsAction)
            outlook = await new TargetReview(cluster.Nodes, view).CorrectAsync(outlook, cancellationToken);
        var staging = isEdit && cluster.CanStage ? Staging.Of(view, forecast.Delta) : new() { Order = RolloutOrder.Together };
        var refusal = draft is null || plan.Changes.Count == 0 ? null : await cluster.RefusalAsync(draft, cancellationToken);
        var problems = plan.Problems.Where(problem => !ArmedWatchdogs.Refute(problem, after, view)).ToList();
        return plan with
        {
            Problems =
            [
                .. Standing.Mark(problems, situation.Newest), .. removal.Warnings, .. timing is null ? [] : TimingNotes.TooTight(timing),
                .. TargetReview.Warnings(view, outlook), .. SchedulerChanges.Warnings(before, after),
                .. OverruledSelfTests.Warnings(view, after), .. UncheckedNodes.Warnings(before, after),
            ],
            Impacts = outlook.Impacts,
            LatentImpacts = outlook.Latent,
            Caveats = outlook.Caveats,
            Consent = Consent.To(outlook),
            Refusal = refusal?.Message,
            Nodes = planner.Nodes(staging),
            Moves = isEdit && view.IsObserved ? [] : planner.Moves(),
            Hurt = planner.Hurt(),
            Timing = timing,
            Readiness = isEdit ? await AssessAsync(forecast, outcome.Answer.Groups, cancellationToken) : null,
            Notes = [.. Unfinished(status, draft is not null && refusal is null), .. outcome.Answer.Notes, .. planner.Restarts(),
                .. Unstaged(staging), .. TimingNotes.LongLeases(timing), .. plan.Notes, .. AnycastNotes.Of(before, after),
                .. VirtualMacNotes.Of(before, after), .. ConntrackNotes.Of(before, after), .. Drains.Notes(planner.Hurt(), after),
                .. Disturbed(situation.Status)],
        };
    }

    /// <param name="groups">Where the groups would run after the change.</param>
    private Task<FailoverReadiness> AssessAsync(Forecast change, IReadOnlyList<PredictedGroup> groups, CancellationToken cancellationToken)
    {
        return cluster.PredictAsync(Assess, cancellationToken);

        FailoverReadiness Assess()
        {
            var after = ReadinessCheck.After(change.Status, change.Delta.Before, change.Delta.After, groups, cancellationToken);
            // The readiness in a portal's status may be that of an earlier revision.
            return Standing.Mark(after, ReadinessCheck.RisksNow(change.Status, after.Risks, cancellationToken));
        }
    }

    private static IEnumerable<string> Unfinished(ClusterStatus status, bool isSaved) => isSaved && status.StagedFrom is not null
        ? [Sentence.Text($"The rollout of revision {status.Cluster.Revision} was not finished. "
            + $"This change also gives its edits to the nodes that lack them.")]
        : [];

    /// <summary>These operations keep no change out, because the change may be what ends an outage.</summary>
    private static IEnumerable<string> Disturbed(ClusterStatus status) => status.Operations
        .Where(o => o is { State: OperationState.Running, Kind: OperationKind.Drill or OperationKind.TakeOver or OperationKind.HandBack })
        .Take(1).Select(_ => Sentence.Text($"A drill, take-over or hand-back is in progress. This change can make it fail."));

    private static IEnumerable<string> Unstaged(Staging staging) => staging.Obstacle is not { } why ? []
        : staging.Order == RolloutOrder.PathsFirst
            ? [Sentence.Text($"This change cannot be staged: {why}. A rollout lets a spare node, if there is one, open the new paths. "
                + $"It then gives the change to all others at once, and rolls it back if it does harm.")]
        : [Sentence.Text($"This change cannot be staged: {why}. "
            + $"A rollout gives it to all nodes at once, and rolls it back if it does harm.")];
}
