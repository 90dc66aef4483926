using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>The part of a planned stop that needs the group's VIPs.</summary>
public sealed partial class GroupRunner
{
    /// <summary>
    /// Stops the services behind a coordinated primary and demotes it, ahead of the group's stop. Its secondaries may replicate through a
    /// VIP, and must get its last writes. The stop still proves each of these steps.
    /// </summary>
    /// <param name="done">On any thread.</param>
    public bool TryDemoteFirst(string group, ClusterTopology topology, Action done)
    {
        if (_runs.GetValueOrDefault(group) is not { Phase: RunPhase.Started, Change: null, Addresses.Count: > 0 } run)
            return false;
        var fromRole = run.Resources.Take(run.Started)
            .SkipWhile(resource => resource is not PrimaryResource role || !role.IsCoordinatedIn(topology.Groups));
        var services = new Stack<Resource>(fromRole.Where(resource => !resource.Has(ResourceTraits.NetworkOnly)));
        if (services.Count == 0)
            return false;
        StopBeforeVips(run, services, done);
        return true;
    }

    private void StopBeforeVips(GroupRun run, Stack<Resource> services, Action done) => programs.Stop(run.Group, services.Pop(), error =>
    {
        if (error is not null || services.Count == 0)
        {
            done();
            return;
        }

        // The end of the lease may have begun the group's own stop meanwhile.
        ports.OnLoop(() =>
        {
            if (run.Phase == RunPhase.Started)
                StopBeforeVips(run, services, done);
            else
                done();
        });
    });
}
