using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>One command that runs beside others. It goes on only inside <see cref="Wake"/>, on the simulation's thread.</summary>
/// <param name="isOnNode">The agent watches each of its revisions, and it sees only the members that answer.</param>
internal sealed class SimulatedOperator(Cluster cluster, SimulatedPortal portal, bool isOnNode) : IActionHost
{
    private TaskCompletionSource _pause = new();
    private TimeSpan _wakesAt;
    private Task<string>? _run;

    /// <value>Null: it applies an edit.</value>
    public OperationRequest? Request { get; private set; }

    public TimeSpan Elapsed => cluster.Elapsed;

    public bool HasEnded => _run!.IsCompleted;

    public bool HasSucceeded { get; private set; }

    /// <value>How the rollout of an edit has ended.</value>
    public RolloutPhase Phase { get; private set; }

    public TimeSpan EndedAt { get; private set; }

    public string Result => $"{EndedAt.TotalSeconds:0.00} s: {_run!.GetAwaiter().GetResult()}";

    public SimulatedOperator Act(OperationRequest request, ActionPlan plan)
    {
        Request = request;
        _run = EndAsync(FollowAsync(plan));
        return this;
    }

    public SimulatedOperator Apply(ClusterTopology draft)
    {
        _run = EndAsync(ApplyAsync(draft));
        return this;
    }

    public void Wake()
    {
        if (cluster.Elapsed >= _wakesAt)
            _pause.TrySetResult();
    }

    public Task<ClusterStatus> LookAsync() => Task.FromResult(isOnNode ? portal.StatusOnNode() : portal.Status());

    public Task PauseAsync(Sentence waitsFor)
    {
        _pause = new();
        _wakesAt = cluster.Elapsed + Rollout.LookEvery;
        return _pause.Task;
    }

    public void Report(ActionPlan step, ClusterStatus end) => portal.Report(step, end);

    public async Task BeginAsync(ActionPlan step, bool isUndo)
    {
        if (!isOnNode || isUndo || step.Change is null)
            await portal.BeginAsync(step, isUndo);
        else if (await RollOutAsync(step.Change(portal.Topology)) is > RolloutPhase.Kept and var phase)
            throw new OperationCanceledException($"the agent's rollout has ended as {phase}");
    }

    private async Task<string> FollowAsync(ActionPlan plan)
    {
        await BeginAsync(plan, isUndo: false);
        var (result, _) = await new ActionRollout(this).FollowAsync(plan);
        HasSucceeded = result is ActionStep.Done;
        return $"{result}";
    }

    private async Task<string> ApplyAsync(ClusterTopology draft)
    {
        Phase = await RollOutAsync(draft);
        return $"{Phase}";
    }

    private async Task<string> EndAsync(Task<string> command)
    {
        try
        {
            return await command;
        }
        catch (OperationCanceledException undone)
        {
            return undone.Message;
        }
        finally
        {
            EndedAt = cluster.Elapsed;
        }
    }

    private async Task<RolloutPhase> RollOutAsync(ClusterTopology draft)
    {
        var plan = new TopologyPlan([], TopologyDiff.Compute(portal.Topology, draft)) { Impacts = portal.Plan(draft, Request).Impacts };
        if (!new ServiceWatch(ClusterView.Of(portal.StatusOnNode()), plan, portal.Revisions.Count + 1).IsNeeded)
        {
            portal.Apply(draft);
            return RolloutPhase.Confirmed;
        }

        var rollout = SimulatedMember.Commit(cluster, portal, draft, plan, Request)();
        while (!rollout.Progress.IsOver)
        {
            if (!await rollout.AdvanceAsync(portal.Driver.Now))
                await PauseAsync($"");
        }

        return rollout.Progress.Phase;
    }
}
