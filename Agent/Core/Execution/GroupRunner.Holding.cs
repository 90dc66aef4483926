using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>A hold: the group's VIPs and routes go and return, while its services keep running.</summary>
public sealed partial class GroupRunner
{
    public void Hold(HoldGroup order)
    {
        if (_runs.GetValueOrDefault(order.Group) is not { Phase: RunPhase.Started or RunPhase.Starting } run)
        {
            // Its resumption has just failed, and the core answers this with a stop.
            ports.Answer(new GroupResult(order.Group, order.Attempt, GroupState.Blocked));
            return;
        }

        EndMonitors(run);
        if (!run.Resources.Any(GroupServices.IsNetwork))
        {
            WatchRoles(run);
            return;
        }

        if (!run.ResumesFromHold)
            run.HeldAddresses = [.. run.Addresses];
        StopAll(run, failure: null);
        run.Phase = RunPhase.Holding;
        run.Attempt = order.Attempt;
        run.Change = new GroupChange.Resume(run.Resources, Instant.Past);
        Advance(run);
    }

    public void ResumeMonitors(string group)
    {
        if (!_runs.TryGetValue(group, out var run))
            return;
        EndMonitors(run); // a monitor tells a failure only once, and the hold may have ignored that
        Monitor(run);
    }

    private void EndMonitors(GroupRun run)
    {
        foreach (var resource in run.Resources)
            programs.EndMonitor(resource);
    }

    /// <summary>Somebody may promote a held standby by hand. Without quorum, its monitor looks for nothing else.</summary>
    private void WatchRoles(GroupRun run)
    {
        foreach (var clone in run.Resources.Take(run.Started).Where(resource => resource is OcfResource { Coordinated: true }))
            programs.Monitor(run.Group, clone, failure => ports.OnLoop(() => Failed(run, clone, failure)));
    }

    /// <summary>Right to left, as in a stop.</summary>
    private void HoldNext(GroupRun run)
    {
        if (run.Started == 0)
        {
            run.Phase = RunPhase.Held;
            ports.Answer(new GroupResult(run.Group, run.Attempt, GroupState.Starting));
        }
        else if (GoesInHold(run, run.Started - 1))
        {
            StopOne(run, run.Resources[run.Started - 1]);
        }
        else
        {
            run.Started--;
        }
    }

    /// <summary>A route that comes before a service stays, because that service may need it to reach its storage, or to stop.</summary>
    private static bool GoesInHold(GroupRun run, int position) => run.Resources[position].EndsWithLease
        || (GroupServices.IsNetwork(run.Resources[position]) && !run.Resources.Skip(position).Any(GroupServices.IsService));

    /// <summary>The run keeps its resources, because the program runner knows them by reference.</summary>
    private void ResumeHeld(GroupRun run, ChangeGroup order)
    {
        run.BeginChange(order.Attempt, order.Change);
        run.Required = int.MaxValue;
        Advance(run);
    }
}
