using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Undoes what a stopped agent leaves in place so that traffic keeps flowing: IPVS services, loopback VIPs and sysctls.</summary>
public static class HostRestoration
{
    /// <returns>What the kernel refused. Those changes stay on record, so a second run tries them again.</returns>
    public static IReadOnlyList<string> Run(IKernel kernel, StateDirectory state)
    {
        var memory = new DirectorMemory(state.DirectorFile);
        if (memory.Notes.Place != BootId.Of(kernel))
            return []; // nothing of an earlier boot is left, so the same services would be another program's
        var refused = new List<string>();
        if (File.Exists(state.TableFile) && kernel.Ipvs.Available)
        {
            var table = new TableKeeper(kernel.Ipvs, new TableMemory(state.TableFile), () => LeaseClock.Now);
            refused.AddRange(table.Want(new IpvsTable([])).Select(refusal => refusal.Reason.Message));
            table.Remember();
            new SyncDaemons(kernel.Ipvs, memory.Notes.SyncDaemons).Keep([]);
        }

        refused.AddRange(new ForwardingKeeper(kernel, memory).Keep(ForwardingPlan.Nothing).Trouble.Select(t => t.ToString()));
        memory.Write();
        return refused;
    }
}
