using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>
/// The kernel unbinds a service's old scheduler, waits for all processors, and only then binds the new one (ip_vs_edit_service).
/// That gap is a warning and not an impact, because it breaks no open connection.
/// </summary>
internal static class SchedulerChanges
{
    public static IEnumerable<ValidationProblem> Warnings(ClusterTopology before, ClusterTopology after)
    {
        // By the kernel's key: a renamed service is still edited in place, and one with another port is not.
        var earlier = before.VirtualServices.ToLookup(IpvsCompiler.Key);
        foreach (var (index, service) in after.VirtualServices.Index())
        {
            if (earlier[IpvsCompiler.Key(service)].Any(old => old.Scheduler != service.Scheduler))
                yield return Warning(index, service);
        }
    }

    private static ValidationProblem Warning(int index, VirtualService service) =>
        ValidationProblem.Of($"/virtualServices/{index}/scheduler", "scheduler-change",
            $"The kernel refuses new connections to {service.Name} for a moment while it changes the scheduler. "
            + $"Open connections continue. Make this change at a quiet time.", "warning");
}
