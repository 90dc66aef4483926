using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// To its monitor, a virtual machine that was migrated by hand looks like one that has died. This takes that failure back once a peer has
/// found the machine running and has adopted it.
/// </summary>
internal sealed class HandMigrations(StepContext step, PeerTable peers, GroupFailures failures)
{
    public void Advance(LocalGroup group)
    {
        var (record, probe) = (group.Failures, group.Probe);
        if (record is not { Count: > 0, StopsEverywhere: false } || step.Now >= record.At + GroupProbes.Recently
            || probe.FailedStart is not null
            || probe.Resources.All.FirstOrDefault(resource => resource.Name == record.Resource) is not VmResource machine)
            return;
        var bit = probe.Resources.Bit(machine);
        if (peers.FirstReporting(group.Name, report => (report.Probe.Copies & bit) != 0) is >= 0 and var finder)
            probe.FoundElsewhere = (finder, record.At);
        if (probe.FoundElsewhere is not var (node, after) || after != record.At || !group.Idle
            || peers[node].ReportOf(group.Name)?.State != GroupState.Started)
            return;
        probe.FoundElsewhere = null;
        if (record.Count == 1)
            failures.Cleanup(group.Name);
        else
            record.Restore(record.Count - 1, record.Resource, record.At);
        step.Changed = true;
    }
}
