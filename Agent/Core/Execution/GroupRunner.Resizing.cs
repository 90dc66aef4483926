using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>Changes at the end of a group, during which the resources before it keep running.</summary>
public sealed partial class GroupRunner
{
    // The running resources stay the instances that were started, because their monitors are found by reference.
    private void Append(GroupRun run, uint attempt, GroupChange.Append append)
    {
        if (append.Keeps == run.Resources.Count)
        {
            run.Resources = [.. run.Resources, .. append.Resources.Skip(append.Keeps)];
            run.BeginChange(attempt, append);
        }
        else
        {
            run.Attempt = attempt;
            StopAll(run, (run.Resources[^1].Name, $"the group runs here with other resources than the start expects"));
        }

        Advance(run);
    }

    /// <summary>The core may not have seen the result of the previous attempt yet, so only the run knows what this overtakes.</summary>
    private void Resize(GroupRun run, uint attempt, GroupChange.Resize resize)
    {
        if (resize.Order is { } order)
            run.Resources = [.. order.Select(position => run.Resources[position])];
        var count = Math.Min(resize.To, run.Resources.Count);
        if (run is { Phase: RunPhase.Started, Change: null })
            run.BeginChange(attempt, new GroupChange.Resize(count));
        run.Attempt = attempt;
        if (run is { Change: GroupChange.Resume } or { Phase: not RunPhase.Starting, RestartFrom: null })
            StopAll(run, failure: null); // no VIP of it is in service, or a failed start is already stopping all of it
        else
            SetGoal(run, count);
        Advance(run);
    }

    /// <summary>A start that is under way cannot be cut short. If its resource is no longer wanted, it is stopped afterwards.</summary>
    private void SetGoal(GroupRun run, int count)
    {
        var (stops, restart) = (run.Phase != RunPhase.Starting, run.Change?.OpenRestart);
        run.TakesBack = stops && restart is null && (run.TakesBack || count > (run.Change as GroupChange.Resize)?.To);
        (run.Change, run.Goal) = (new GroupChange.Resize(count, restart), count);
        (run.Required, run.Failure) = (Math.Min(run.Required, count), null);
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
