using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>The process that drives a rollout, on virtual time. After a crash, the next one goes on from what is stored.</summary>
internal sealed class SimulatedDriver(Cluster cluster)
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(70);

    /// <value>Called before and after each commit, command and write. An <see cref="OperationCanceledException"/> is a crash.</value>
    public Action AtStep { get; set; } = () => { };

    public DateTimeOffset Now => Pictures.Now + cluster.Elapsed;

    public RolloutProgress Drive(Func<Rollout> resume, Func<RolloutProgress, bool> until, Action pause)
    {
        var began = Now;
        var rollout = resume();
        while (!until(rollout.Progress))
        {
            if (Now - began > Longest)
                throw new InvariantException($"the rollout stays at {rollout.Progress.Phase}");
            try
            {
                if (!rollout.AdvanceAsync(Now).GetAwaiter().GetResult())
                    pause();
            }
            catch (OperationCanceledException)
            {
                cluster.Run(TimeSpan.FromSeconds(3));
                rollout = resume();
            }
        }

        return rollout.Progress;
    }

    public CommandResult Send(AgentCommand command) =>
        Step(() => cluster.Machines.First(machine => machine.Healthy).Agent!.Enqueue(new MoveRequested(command.Group!, command.Target)));

    public CommandResult Step(Action effect)
    {
        AtStep();
        effect();
        AtStep();
        return new CommandResult(Ok: true);
    }
}
