using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Operations;

/// <summary>Operators' actions, each an operation: done by agents or by a change of the topology, and watched until the cluster shows it.</summary>
public sealed class ActionService(
    LiveClusters live, AgentCommands agents, OperationRunner runner, TopologyService topologies, KeyRotation keys,
    CutOverService cutOver, NodeSilences silences, PortalEvents events, TimeProvider time)
{
    private const int MostTries = 5;

    /// <summary>The step in which the agents have answered, and the cluster has not shown it yet.</summary>
    private const string InCluster = "cluster";

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan LongestSave = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestDelivery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AgentsReturnWithin = TimeSpan.FromMinutes(1);

    /// <summary>It returns once the change is saved or the agents have the command, so that the next request cannot overtake it.</summary>
    internal async Task<Answer<ClusterOperation>> StartAsync(
        Actor actor, string cluster, OperationRequest request, bool isStrict, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(actor);
        ArgumentNullException.ThrowIfNull(request);
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<ClusterOperation>(cluster);
        if (request.Kind == OperationKind.RotateKeys)
            return await keys.StartAsync(actor, there, request.Why, cancellationToken);
        if (CutOverService.Handles(request.Kind))
            return await cutOver.StartAsync(actor, there, request, isStrict, cancellationToken);
        var before = there.Snapshots.Now;
        var planned = new ActionPlanner(request, before).Plan();
        if (planned.Error is { } error)
            return new(null, error);
        var plan = planned.Value!;
        events.Say(there.Head.Id, EventKind.OperatorAction, EventSeverity.Info,
            ("verb", request.Kind), ("target", request.Target ?? request.Node ?? plan.Subject), ("group", request.Group ?? ""), ("by", actor.Name));
        var start = new OperationStart(there.Head.Id, request.Kind, Sentence.Verbatim(plan.Subject), actor.Name, request.Why)
        {
            Nodes = plan.Nodes,
            Request = plan.Command is null ? null : request with { Why = "" },
            Context = StoredJson.Write(ActionOrigin.Of(request, before)),
        };
        var passedOn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var started = await runner.StartAsync(start, async run =>
        {
            try
            {
                await BeginAsync(run, there, actor, plan);
            }
            finally
            {
                passedOn.SetResult();
            }

            await silences.AroundAsync(run, there, () => FollowAsync(run, there, actor, plan));
        }, cancellationToken);
        var patience = plan.Change is null ? LongestDelivery : LongestSave;
        if (started.Ok && OperationRequest.HasPlan(request.Kind))
            await passedOn.Task.WaitAsync(patience, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return plan.Obstacle is { } obstacle ? started.As(first => first with { Findings = [Sentence.Text(obstacle)] }) : started;
    }

    /// <inheritdoc cref="ActionPlan.Obstacle"/>
    internal Sentence? ObstacleTo(string cluster, OperationRequest request) =>
        live.Find(cluster) is { } there ? new ActionPlanner(request, there.Snapshots.Now).Plan().Value?.Obstacle : null;

    /// <summary>Follows an action that another portal began. It is never begun again, because the operator may have acted since.</summary>
    internal async Task ResumeAsync(OperationRun run)
    {
        var cluster = live.Find(run.ClusterId) ?? throw OperationAdopter.Abandoned();
        var plan = await PlanAgainAsync(run, cluster);
        if (!HasBegun(run.Now, cluster, plan))
            throw OperationAdopter.Abandoned();
        foreach (var step in Unanswered(run.Now))
            run.Step(step.Name, OperationState.Done);
        await silences.AroundAsync(run, cluster, () => FollowAsync(run, cluster, new Actor(run.Now.By, Roles.Operator), plan));
    }

    private async Task<ActionPlan> PlanAgainAsync(OperationRun run, LiveCluster cluster)
    {
        run.Ending.ThrowIfCancellationRequested();
        var origin = StoredJson.Read<ActionOrigin>(run.Context!);
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < AgentsReturnWithin)
        {
            if (origin.TryPlanAgain(cluster.Snapshots.Now, run.Now) is { } plan)
                return plan;
            await run.PauseAsync(LookEvery);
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
        operation.Steps.Where(step => step.Name != InCluster && step.State != OperationState.Done);

    private async Task BeginAsync(OperationRun run, LiveCluster cluster, Actor actor, ActionPlan plan)
    {
        if (plan.Change is not null)
            await ChangeAsync(run, cluster, actor, plan);
        await AskAsync(run, plan);
    }

    private async Task FollowAsync(OperationRun run, LiveCluster cluster, Actor actor, ActionPlan plan)
    {
        var (now, failure) = await WaitAsync(run, cluster, plan);
        if (failure is not null)
        {
            run.Step(InCluster, OperationState.Failed, failure);
            if (plan.Afterwards(now, true) is { Command: { } undo } remedy)
                await agents.AskAsync(run.ClusterId, remedy.Nodes[0], undo, remedy.AnswerWithin, run.Ending);
            throw new OperationFailedException(failure);
        }

        run.Find(plan.Findings(now));
        if (plan.Stopped(now).ToList() is [_, ..] stopped)
            run.Tell(operation => operation with { StoppedGroups = stopped });
        if (plan.Afterwards(now, false) is { } next)
        {
            await BeginAsync(run, cluster, actor, next);
            await FollowAsync(run, cluster, actor, next);
        }
        else if (run.Now.Steps.Any(s => s.Name == InCluster))
        {
            run.Step(InCluster, OperationState.Done);
        }
    }

    /// <returns>The snapshot that shows the result, or the failure.</returns>
    private async Task<(ClusterStatus Now, Sentence? Failure)> WaitAsync(OperationRun run, LiveCluster cluster, ActionPlan plan)
    {
        for (var until = time.GetUtcNow() + plan.ThroughWithin; ; await run.PauseAsync(LookEvery))
        {
            var now = cluster.Current();
            var step = plan.Next(now);
            if (step is ActionStep.Withdrawn(var withdrawal))
            {
                run.Step(InCluster, OperationState.Cancelled, withdrawal);
                throw new OperationWithdrawnException(withdrawal);
            }

            if (step is not ActionStep.Waiting(var waiting))
                return (now, (step as ActionStep.Failed)?.Reason);
            run.Step(InCluster, OperationState.Running, waiting);
            if (time.GetUtcNow() > until)
                throw new OperationFailedException(plan.ThroughWithin < TimeSpan.FromHours(1)
                    ? (Sentence)$"The action was requested but has not finished after {plan.ThroughWithin.TotalMinutes:0} minutes: {waiting}."
                    : $"The action was requested but has not finished after {plan.ThroughWithin.TotalHours:0} hours: {waiting}.");
        }
    }

    /// <summary>Every agent is asked, whatever the others say; one that fails makes the whole fail.</summary>
    private async Task AskAsync(OperationRun run, ActionPlan plan)
    {
        if (plan.Command is not { } command)
            return;
        var errors = new List<Sentence>();
        foreach (var node in plan.Nodes)
        {
            run.Step(node, OperationState.Running);
            var answer = await agents.AskAsync(run.ClusterId, node, command, plan.AnswerWithin, run.Ending);
            run.Step(node, answer.Ok ? OperationState.Done : OperationState.Failed, answer.Error is { } failure ? (Sentence)$"{failure.Message}" : null);
            if (answer.Error is { } error)
                errors.Add($"{error.Message}");
            if (answer.Value?.Findings is { Count: > 0 } findings)
                run.Find(findings.Select(Sentence.Reported).Select(f => plan.Nodes.Count > 1 ? (Sentence)$"{node}: {f}" : f));
        }

        if (errors.Count > 0)
            throw new OperationFailedException(Sentence.Join(errors));
    }

    /// <summary>A small change fits any document: when someone else was first it is made to theirs.</summary>
    private async Task ChangeAsync(OperationRun run, LiveCluster cluster, Actor actor, ActionPlan plan)
    {
        for (var tries = 1; ; tries++)
        {
            var head = cluster.Head;
            var why = run.Now.Why is { Length: > 0 } given ? given : Sentence.Text(plan.Why);
            var saved = await topologies.SaveAsync(new(actor, head.Name, plan.Change!(head.Topology), head.ETag, why) { What = run.Now.Kind }, run.Ending);
            if (saved.Value is { } revision)
            {
                run.Tell(o => o with { Revision = revision.Number });
                return;
            }

            if (saved.Error!.Code != Codes.PreconditionFailed || tries == MostTries)
                throw new OperationFailedException($"{saved.Error.Message}");
            await run.PauseAsync(LookEvery);
        }
    }
}
