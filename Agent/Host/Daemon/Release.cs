using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Leaves the cluster with everything running, and has this process start again as an observer.</summary>
internal sealed class Release(
    IKernel kernel, Observer observer, LoopLifecycle loop, AddressKeeper keeper, VipFilterControl gate, ProgramRunner programs,
    Replacement replacement)
{
    /// <exception cref="CutOverException">The agent is stopping or restarting.</exception>
    public void Run()
    {
        if (StandIn.Here || !replacement.Renew(LetGo))
            throw new CutOverException($"The agent is stopping or restarting. Try again when it runs.");
    }

    // The loop ends before anything slow, because the other nodes are leaving at the same moment and the lease is running out.
    private void LetGo()
    {
        observer.Released = true;
        loop.End();
        var held = keeper.Added.ToList();
        keeper.Dispose();
        gate.Remove();
        kernel.Addresses.SetAll([.. held.Select(address => new AddressSetting(address, Lifetime: null))]);
        loop.DisarmWatchdog();
        observer.File.Insist(record => record with { Observing = true, HadPredecessor = true });
        foreach (var group in programs.Started?.Read() ?? [])
        {
            foreach (var resource in group.Resources)
            {
                programs.Started!.Remove(group.Name, resource);
                if (programs.Order is not null)
                    ShutdownOrder.Release(resource);
            }
        }
    }
}
