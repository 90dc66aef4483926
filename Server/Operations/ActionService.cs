using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Operations;

/// <summary>Operators' actions, each an operation: done by agents or by a change of the topology, and watched until the cluster shows it.</summary>
public sealed class ActionService(
    LiveClusters live, AgentCommands agents, OperationRunner runner, TopologyService topologies, KeyRotation keys,
    CutOverService cutOver, NodeSilences silences, PortalEvents events, TimeProvider time)
{
    private static readonly TimeSpan LongestSave = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestDelivery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AgentsReturnWithin = TimeSpan.FromMinutes(1);

    /// <summary>It returns once the change is saved or the agents have the command, so that the next request cannot overtake it.</summary>
    internal async Task<Answer<ClusterOperation>> StartAsync(
        Actor actor, string cluster, OperationRequest request, Consent consent, IReadOnlyList<Impact> predicted,
        CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<ClusterOperation>(cluster);
        if (request.Kind == OperationKind.RotateKeys)
            return await keys.StartAsync(actor, there, request.Why, cancellationToken);
        if (CutOverService.Handles(request.Kind))
            return await cutOver.StartAsync(actor, there, request, consent.LimitsEffects, cancellationToken);
        var before = there.Snapshots.Now.WithoutWatch();
        var planned = new ActionPlanner(request, before).Plan();
        if (planned.Error is { } error)
            return new(null, error);
        var guarded = StopGuard.Guarded(before, consent.Allow, predicted);
        var plan = StopGuard.Around(planned.Value!, guarded);
        events.Say(there.Head.Id, EventKind.OperatorAction, EventSeverity.Info,
            ("verb", request.Kind), ("target", request.Target ?? request.Node ?? plan.Subject), ("group", request.Group ?? ""), ("by", actor.Name));
        var start = new OperationStart(there.Head.Id, request.Kind, Sentence.Verbatim(plan.Subject), actor.Name, request.Why)
        {
            Nodes = plan.Nodes,
            Request = plan.Command is null ? null : request with { Why = "" },
            Context = StoredJson.Write(ActionOrigin.Of(request, before) with { Guarded = guarded }),
        };
        var passedOn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var started = await runner.StartAsync(start, async run =>
        {
            var host = HostOf(run, there, actor);
            try
            {
                await host.BeginAsync(plan, isUndo: false);
            }
            finally
            {
                passedOn.SetResult();
            }

            await silences.AroundAsync(run, there, () => host.FollowAsync(plan));
        }, cancellationToken);
        var patience = plan.Change is null ? LongestDelivery : LongestSave;
        if (started.Ok && OperationRequest.HasPlan(request.Kind))
            await passedOn.Task.WaitAsync(patience, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return plan.Obstacle is { } obstacle ? started.As(first => first with { Findings = [Sentence.Text(obstacle)] }) : started;
    }

    /// <inheritdoc cref="ActionPlan.Obstacle"/>
    internal Sentence? ObstacleTo(string cluster, OperationRequest request) =>
        live.Find(cluster) is { } there ? new ActionPlanner(request, there.Snapshots.Now.WithoutWatch()).Plan().Value?.Obstacle : null;

    /// <summary>Follows an action that another portal began. It is never begun again, because the operator may have acted since.</summary>
    internal async Task ResumeAsync(OperationRun run)
    {
        var cluster = live.Find(run.ClusterId) ?? throw OperationAdopter.Abandoned();
        var plan = await PlanAgainAsync(run, cluster);
        if (!HasBegun(run.Now, cluster, plan))
            throw OperationAdopter.Abandoned();
        foreach (var step in Unanswered(run.Now))
            run.Step(step.Name, OperationState.Done);
        await silences.AroundAsync(run, cluster, () => HostOf(run, cluster, new Actor(run.Now.By, Roles.Operator)).FollowAsync(plan));
    }

    private async Task<ActionPlan> PlanAgainAsync(OperationRun run, LiveCluster cluster)
    {
        run.Ending.ThrowIfCancellationRequested();
        var origin = StoredJson.Read<ActionOrigin>(run.Context!);
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < AgentsReturnWithin)
        {
            if (origin.TryPlanAgain(cluster.Snapshots.Now, run.Now) is { } plan)
                return StopGuard.Around(plan, origin.Guarded ?? []);
            await run.PauseAsync(Rollout.LookEvery);
        }

        throw OperationAdopter.Abandoned();
    }

    /// <summary>Progress is stored a moment late, so the cluster may show what the operation does not.</summary>
    private static bool HasBegun(ClusterOperation operation, LiveCluster cluster, ActionPlan plan)
    {
        if (plan.Change is not { } change)
            return !Unanswered(operation).Any() || plan.WaitsFor(cluster.Snapshots.Now) is null;
        var topology = cluster.Head.Topology;
        return operation.Revision is not null || CanonicalJson.Write(change(topology)) == CanonicalJson.Write(topology);
    }

    private static IEnumerable<OperationStep> Unanswered(ClusterOperation operation) =>
        operation.Steps.Where(step => step.Name != PortalAction.InCluster && step.State != OperationState.Done);

    private PortalAction HostOf(OperationRun run, LiveCluster cluster, Actor actor) => new(run, cluster, actor, agents, topologies, time);
}
