using System.Globalization;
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
    TimeProvider time)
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
        return Answers.Ok(await CompleteAsync(plan, there, topology, action: null, askNodes, cancellationToken));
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
            : await CompleteAsync(plan, there, topology, action: null, askNodes, cancellationToken));
    }

    /// <summary>An action that can interrupt nothing has an empty plan.</summary>
    public async Task<Answer<TopologyPlan>> PlanActionAsync(string cluster, OperationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<TopologyPlan>(cluster);
        if (!Forecast.Knows(request))
            return Answers.Ok(new TopologyPlan([], []));
        var action = new ActionPlanner(request, there.Snapshots.Now).Plan();
        if (action.Error is { } error)
            return new(null, error);
        var draft = action.Value!.Change?.Invoke(there.Head.Topology) ?? there.Head.Topology;
        var plan = new TopologyPlan([], TopologyDiff.Compute(there.Head.Topology, draft));
        return Answers.Ok(action.Value.AddTo(await CompleteAsync(plan, there, draft, request, askNodes: false, cancellationToken)));
    }

    /// <summary>Only what a change would interrupt: nothing if it is invalid.</summary>
    /// <param name="askNodes">Without their checks it is cheap enough for every change.</param>
    public async Task<Outlook> OutlookAsync(string cluster, ClusterTopology topology, bool askNodes, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Outlook.Harmless;
        var (meant, missing) = TopologySecrets.Restore(topology, there.Head.Topology);
        return TopologyRules.Forbid([.. missing, .. TopologyRules.Check(meant)]) ? Outlook.Harmless
            : await OutlookAsync(there, meant, action: null, askNodes, cancellationToken);
    }

    /// <inheritdoc cref="OutlookAsync(string, ClusterTopology, bool, CancellationToken)"/>
    public async Task<Outlook> RollbackOutlookAsync(string cluster, long number, bool askNodes, CancellationToken cancellationToken) =>
        (await topologies.RollbackTargetAsync(cluster, number, cancellationToken)).Value is var (there, topology)
        && !TopologyRules.Forbid(TopologyRules.Check(topology))
            ? await OutlookAsync(there, topology, action: null, askNodes, cancellationToken)
            : Outlook.Harmless;

    public async Task<Outlook> ActionOutlookAsync(string cluster, OperationRequest request, CancellationToken cancellationToken) =>
        Forecast.Knows(request) && live.Find(cluster) is { } there && DraftOf(there, request).Value is { } draft
            ? await OutlookAsync(there, draft, request, askNodes: false, cancellationToken)
            : Outlook.Harmless;

    /// <summary>The topology after the action: the one in force, unless the action is a change of it.</summary>
    private static Answer<ClusterTopology> DraftOf(LiveCluster cluster, OperationRequest request) =>
        new ActionPlanner(request, cluster.Snapshots.Now).Plan()
            .As(plan => plan.Change?.Invoke(cluster.Head.Topology) ?? cluster.Head.Topology);

    private async Task<Outlook> OutlookAsync(
        LiveCluster cluster, ClusterTopology topology, OperationRequest? action, bool askNodes, CancellationToken cancellationToken)
    {
        var review = askNodes ? await agents.ReviewAsync(cluster, topology, cancellationToken) : DraftReview.None;
        var forecast = new Forecast(cluster.Snapshots.Now, new(cluster.Head.Topology, topology), action, review);
        return forecast.WithoutPrediction() ?? (await whatIf.AloneAsync(forecast.Predict, cancellationToken)).Outlook;
    }

    private async Task<TopologyPlan> CompleteAsync(
        TopologyPlan plan, LiveCluster cluster, ClusterTopology topology, OperationRequest? action,
        bool askNodes, CancellationToken cancellationToken)
    {
        var review = askNodes ? await agents.ReviewAsync(cluster, topology, cancellationToken) : DraftReview.None;
        var (status, before) = (cluster.Snapshots.Now, cluster.Head.Topology);
        var delta = new TopologyDelta(before, topology);
        var forecast = new Forecast(status, delta, action, review);
        var (predicted, outlook) = await whatIf.AloneAsync(forecast.Predict, cancellationToken);
        var removal = new RemovalReview(status, before, topology, time.GetUtcNow());
        var planner = new ChangePlanner(removal.Status, before, topology, removal.Correct(predicted.Groups));
        var timing = before.Timing == topology.Timing ? null
            : new TimingReview(before.Timing, topology.Timing, await LatenessAsync(cluster, cancellationToken));
        var staging = action is null ? Staging.Of(ClusterView.Of(status), delta) : new() { Order = RolloutOrder.Together };
        var refusal = plan.Changes.Count == 0 ? null : await topologies.RefusalAsync(cluster, topology, cancellationToken);
        return plan with
        {
            Problems = [.. Standing.Mark(plan.Problems, before), .. review.Problems, .. removal.Warnings,
                .. timing is null ? [] : TooTight(timing)],
            Impacts = outlook.Impacts,
            Caveats = outlook.Caveats,
            Refusal = refusal?.Message,
            Nodes = planner.Nodes(staging),
            Moves = planner.Moves(),
            Hurt = planner.Hurt(),
            Timing = timing,
            Readiness = action is not null ? null : Standing.Mark(
                await readiness.AfterAsync(status, before, topology, predicted.Groups, cancellationToken), status.Readiness),
            Notes = [.. predicted.Notes, .. planner.Restarts(), .. Unstaged(staging), .. LongLeases(timing), .. review.Notes,
                .. AnycastNotes.Of(before, topology)],
        };
    }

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
