using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Hosts the rollout of an action.</summary>
internal sealed partial class SimulatedPortal : IActionHost
{
    public TimeSpan Elapsed => cluster.Elapsed;

    /// <summary>Returns once the portal would call the action done or failed; then with its error.</summary>
    public string? Act(ActionPlan plan)
    {
        Begin(plan);
        return Follow(plan);
    }

    public string? Follow(ActionPlan plan) => new ActionRollout(this).FollowAsync(plan).GetAwaiter().GetResult().Result switch
    {
        ActionStep.Withdrawn withdrawn => withdrawn.Reason.ToString(),
        ActionStep.Failed failed => failed.Reason.ToString(),
        ActionStep.TimedOut => "timed out",
        _ => null,
    };

    public Task<ClusterStatus> LookAsync() => Task.FromResult(Status());

    public Task PauseAsync(Sentence waitsFor) => Task.FromResult(Driver.Step(AwaitReports));

    public void Report(ActionPlan step, ClusterStatus end) => cluster.Trace.Write("portal", $"{step.Subject} is done");

    public Task BeginAsync(ActionPlan step, bool isUndo) => Task.FromResult(Driver.Step(() => Begin(step)));

    private static void Command(Machine machine, AgentCommand command)
    {
        if (command.Verb is OperationKind.Standby or OperationKind.Online)
            machine.Standby = command.Verb == OperationKind.Standby;
        machine.Agent?.Enqueue(command.Verb switch
        {
            OperationKind.Move => new MoveRequested(command.Group!, command.Target),
            OperationKind.Restart => new RestartRequested(command.Group!),
            _ => new StandbyChanged(machine.Standby, "operator"),
        });
    }

    private void Begin(ActionPlan plan)
    {
        if (plan.Change is { } change)
            Apply(change(Topology));
        foreach (var node in plan.Command is null ? [] : plan.Nodes)
            Command(cluster[node], plan.Command!);
    }
}
