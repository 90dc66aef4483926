using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>The portal as the host of one action's rollout, whose progress it shows in the operation.</summary>
internal sealed class PortalAction(
    OperationRun run, LiveCluster cluster, Actor actor, AgentCommands agents, TopologyService topologies, TimeProvider time) : IActionHost
{
    /// <summary>The step in which the agents have answered, and the cluster has not shown it yet.</summary>
    public const string InCluster = "cluster";

    private const int MostTries = 5;

    public TimeSpan Elapsed => time.GetUtcNow() - run.Now.StartedAt;

    public async Task FollowAsync(ActionPlan plan)
    {
        var (result, _) = await new ActionRollout(this).FollowAsync(plan);
        switch (result)
        {
            case ActionStep.Withdrawn withdrawn:
                run.Step(InCluster, OperationState.Cancelled, withdrawn.Reason);
                throw new OperationWithdrawnException(withdrawn.Reason);
            case ActionStep.Failed failed:
                run.Step(InCluster, OperationState.Failed, failed.Reason);
                throw new OperationFailedException(failed.Reason);
            case ActionStep.TimedOut(var waiting, var after):
                throw new OperationFailedException(after < TimeSpan.FromHours(1)
                    ? (Sentence)$"The action was requested but has not finished after {after.TotalMinutes:0} minutes: {waiting}."
                    : $"The action was requested but has not finished after {after.TotalHours:0} hours: {waiting}.");
        }

        if (run.Now.Steps.Any(step => step.Name == InCluster))
            run.Step(InCluster, OperationState.Done);
    }

    public Task<ClusterStatus> LookAsync() => Task.FromResult(cluster.Current());

    public Task PauseAsync(Sentence waitsFor)
    {
        run.Step(InCluster, OperationState.Running, waitsFor);
        return run.PauseAsync(Rollout.LookEvery);
    }

    public void Report(ActionPlan step, ClusterStatus end)
    {
        run.Find(step.Findings(end));
        if (step.Stopped(end).ToList() is [_, ..] stopped)
            run.Tell(operation => operation with { StoppedGroups = stopped });
    }

    public async Task BeginAsync(ActionPlan step, bool isUndo)
    {
        if (step.Change is not null)
            await ChangeAsync(step, isUndo);
        if (isUndo && step.Command is { } undo)
            await agents.AskAsync(run.ClusterId, step.Nodes[0], undo, step.AnswerWithin, run.Ending);
        else
            await AskAsync(step);
    }

    /// <summary>Every agent is asked, whatever the others say; one that fails makes the whole fail.</summary>
    private async Task AskAsync(ActionPlan plan)
    {
        if (plan.Command is not { } command)
            return;
        var errors = new List<Sentence>();
        var answers = new List<(string, CommandResult)>();
        foreach (var node in plan.Nodes)
        {
            run.Step(node, OperationState.Running);
            var answer = await agents.AskAsync(run.ClusterId, node, command, plan.AnswerWithin, run.Ending);
            var error = answer.Error is { } failure ? (Sentence)$"{failure.Message}" : null;
            run.Step(node, answer.Ok ? OperationState.Done : OperationState.Failed, error);
            if (error is not null)
                errors.Add(error);
            if (answer.Value is { } result)
                answers.Add((node, result));
            if (answer.Value?.Findings is { Count: > 0 } findings)
                run.Find(findings.Select(Sentence.Reported).Select(f => plan.Nodes.Count > 1 ? (Sentence)$"{node}: {f}" : f));
        }

        if (errors.Count > 0)
            throw new OperationFailedException(Sentence.Join(errors));
        if (plan.FailureOfAnswers(answers) is { } found)
            throw new OperationFailedException(found);
    }

    /// <summary>A small change fits any document: when someone else was first it is made to theirs.</summary>
    private async Task ChangeAsync(ActionPlan plan, bool isUndo)
    {
        for (var tries = 1; ; tries++)
        {
            var head = cluster.Head;
            var why = run.Now.Why is { Length: > 0 } given && !isUndo ? given : Sentence.Text(plan.Why);
            var edit = new TopologyEdit(actor, head.Name, plan.Change!(head.Topology), head.ETag, why) { What = run.Now.Kind };
            var saved = await topologies.SaveAsync(edit, run.Ending);
            if (saved.Value is { } revision)
            {
                run.Tell(o => o with { Revision = revision.Number });
                return;
            }

            var isFinal = saved.Error!.Code != Codes.PreconditionFailed || tries == MostTries;
            if (isFinal && isUndo)
                throw new OperationFailedException($"The action has cost clients their service, and was not undone: {saved.Error.Message}");
            if (isFinal)
                throw new OperationFailedException($"{saved.Error.Message}");
            await run.PauseAsync(Rollout.LookEvery);
        }
    }
}
