using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>Changes at the end of a group, during which the resources before it keep running.</summary>
public sealed partial class GroupRunner
{
    // The running resources stay the instances that were started, because their monitors are found by reference.
    private void Append(GroupRun run, StartGroup order)
    {
        if (order.Keeps == run.Resources.Count)
        {
            run.Resources = [.. run.Resources, .. order.Resources.Skip(order.Keeps)];
            run.BeginChange(order.Attempt, RunPhase.Starting);
        }
        else
        {
            run.Attempt = order.Attempt;
            StopAll(run, (run.Resources[^1].Name, $"the group runs here with other resources than the start expects"));
        }

        Advance(run);
    }

    /// <summary>The core may not have seen the result of the previous attempt yet, so the run can be in any phase, or over.</summary>
    private void Resize(RestartGroup order, int count)
    {
        if (!_runs.TryGetValue(order.Group, out var run))
        {
            ports.Answer(new GroupResult(order.Group, order.Attempt, GroupState.Stopped));
            return;
        }

        if (run.Phase == RunPhase.Started)
            run.BeginChange(order.Attempt, RunPhase.Starting);
        run.Attempt = order.Attempt;
        if (run is { LeftRunning: true } or { Phase: not RunPhase.Starting, RestartFrom: null })
            StopAll(run, failure: null); // no VIP of it is in service, or a failed start is already stopping all of it
        else
            SetGoal(run, Math.Min(count, run.Resources.Count));
        Advance(run);
    }

    /// <summary>A start that is under way cannot be cut short. If its resource is no longer wanted, it is stopped afterwards.</summary>
    private void SetGoal(GroupRun run, int count)
    {
        var stops = run.Phase != RunPhase.Starting;
        run.TakesBack = stops && !run.Restarts && (run.TakesBack || count > run.TrimsTo);
        (run.Goal, run.TrimsTo, run.Required, run.Failure) = (count, count, Math.Min(run.Required, count), null);
        if (stops || run.Started > count)
            StopFrom(run, count);
    }

    /// <summary>Keeps what was leaving, if the last of it still runs. Otherwise the stop goes on, and a start follows.</summary>
    private void TakeBack(GroupRun run, Resource last)
    {
        (run.Busy, run.TakesBack) = (true, false);
        if (last is IpResource or DirectorResource)
            Retained(run, runs: true);
        else
            programs.Retain(run.Group, last, runs => ports.OnLoop(() => Retained(run, runs)));
    }

    /// <summary>The VIPs among the retained resources were closed when their stop began.</summary>
    private void Retained(GroupRun run, bool runs)
    {
        if (!runs || run.RestartFrom is not { } from || run.Started > run.Goal)
        {
            run.Busy = false;
            Advance(run);
            return;
        }

        run.Phase = RunPhase.Starting;
        var step = new AddressStep(run, [.. run.Resources.Take(run.Started).Skip(from).OfType<IpResource>()], Reopened);
        if (step.Resources.Count > 0)
            Vips.Start(step);
        else
            Reopened(step);
    }

    private void Reopened(AddressStep step)
    {
        var run = step.Run;
        run.Busy = false;
        if (step.Starting)
            run.RestartFrom = null;
        else if (run.Phase == RunPhase.Starting && step.Failure is var (resource, error))
            FailStart(run, resource, error, from: run.IndexOf(step.Resources[0]));
        Advance(run);
    }
}
