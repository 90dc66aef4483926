using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Agent.Host.Inspection.CutOver.PredecessorProcess;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Finds out why the predecessor would not take over on this host. For one thread.</summary>
internal sealed class PredecessorFaults(KeepalivedState keepalived)
{
    private string? _manager;

    /// <summary>Null: there is no fault.</summary>
    public WatchFault? Find(List<Predecessor> predecessors, ClusterTopology topology)
    {
        // ldirectord and corosync move no VIP.
        var managers = predecessors.FindAll(one => one.Program is Keepalived or LinuxHa or Pacemaker);
        var running = managers.Find(one => one.Command is not null);
        _manager = (running ?? managers.FirstOrDefault())?.Program ?? _manager;
        if (running is not null)
            return running.Program == Keepalived ? keepalived.Fault(topology) : null;
        if (_manager is not null)
            return new($"{_manager} does not run");
        return predecessors.Count == 0 ? new($"the previous software does not run") : null;
    }
}
