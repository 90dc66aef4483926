using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>Finds the cluster and the draft of a request for a plan, and hands them to <see cref="RequestPlanner"/>.</summary>
public sealed class PlanService(
    TopologyService topologies, WhatIfService whatIf, EventStore events, LiveClusters live,
    AgentCommands commands, Situations situations, OperationStore operations)
{
    /// <param name="askNodes">Whether nodes may check the draft, and run agents for their metadata: only for an admin.</param>
    public async Task<Answer<TopologyPlan>> PlanAsync(
        string cluster, ClusterTopology topology, bool askNodes, CancellationToken cancellationToken)
    {
        var checkedPlan = topologies.Plan(cluster, topology);
        if (checkedPlan.Value is not { } plan || TopologyRules.Forbid(plan.Problems) || plan.Changes.Count == 0 || live.Find(cluster) is not { } there)
            return checkedPlan;
        topology = StoredValues.Restore(topology, there.Head.Topology).Topology; // else *** would count as a change
        return Answers.Ok(await For(there).PlanChangeAsync(plan, topology, askNodes, cancellationToken));
    }

    public async Task<Answer<TopologyPlan>> PlanRollbackAsync(
        string cluster, long number, bool askNodes, CancellationToken cancellationToken)
    {
        var target = await topologies.RollbackTargetAsync(cluster, number, cancellationToken);
        if (target.Error is { } error)
            return new(null, error);
        var (there, topology) = target.Value!;
        var plan = new TopologyPlan(ProblemLimits.First([.. TopologyRules.Check(topology), .. target.Value.Warnings]),
            TopologyDiff.Compute(there.Head.Topology, topology, there.Head.MarksSince(number)));
        if (TopologyRules.Forbid(plan.Problems) || plan.Changes.Count == 0)
            return Answers.Ok(plan);
        plan = await For(there).PlanChangeAsync(plan, topology, askNodes, cancellationToken);
        var rollbacks = await AccessTo(there).EventsAsync(EventKind.RevisionRolledBack, cancellationToken);
        var warnings = RollbackTarget.Warnings(number, rollbacks)
            .Select(warning => ValidationProblem.Of("", EventKind.RevisionRolledBack, warning, "warning"));
        return Answers.Ok(plan with { Problems = [.. warnings, .. plan.Problems] });
    }

    public async Task<Answer<TopologyPlan>> PlanActionAsync(
        string cluster, OperationRequest request, CancellationToken cancellationToken) => live.Find(cluster) is { } there
        ? await For(there).PlanActionAsync(request, cancellationToken)
        : Answers.NoCluster<TopologyPlan>(cluster);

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
        return Answers.Ok(await For(there).PlanCancellationAsync(situation, previous, cancellationToken));
    }

    internal RequestPlanner For(LiveCluster cluster) => new(AccessTo(cluster));

    internal async Task<Outlook> CancelOutlookAsync(LiveCluster cluster, Guid operation, CancellationToken cancellationToken)
    {
        var situation = await situations.OfAsync(cluster, cancellationToken);
        return Previous(cluster, situation, operation) is { } previous
            ? await For(cluster).OutlookAsync(situation.OfCancellation(previous), cancellationToken)
            : Outlook.Harmless;
    }

    private PortalAccess AccessTo(LiveCluster cluster) => new(cluster, situations, topologies, events, whatIf, commands);

    /// <summary>The topology to which the operation returns if it is cancelled; null: it is no rollout that can be.</summary>
    private static ClusterTopology? Previous(LiveCluster cluster, Situation situation, Guid operation) =>
        cluster.Head.Trial is { } trial
        && situation.Status.Operations.Any(o => o.Id == operation && o is { Kind: OperationKind.Apply, MayCancel: true })
            ? SecretMark.AddTo(CanonicalJson.ReadStored(trial.Base.Document), cluster.Head.MarksSince(trial.Base.Number))
            : null;
}
