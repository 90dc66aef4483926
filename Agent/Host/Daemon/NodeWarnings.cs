using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Replication;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>The warnings of this node's status report.</summary>
internal sealed class NodeWarnings(
    StateDirectory state, AgentMemory memory, EventLog events, LoopLifecycle loop, NodeCommands commands,
    Director director, VipFilterControl gate, DuplicateWatch duplicates, LeftOverPrograms leftOvers,
    Func<IReadOnlyList<Sentence>> settingsProblems)
{
    public required DiskWatch Disk { get; init; }

    public required ReplicaWatch Replicas { get; init; }

    public required NewVips NewVips { get; init; }

    public required PairEvidence Pair { get; init; }

    public List<string> Collect()
    {
        List<string> warnings = [.. director.Warnings, .. duplicates.Warnings, .. Pair.Warnings(NewVips.InUse), .. Replicas.Warnings];
        if (!gate.Supported)
            warnings.Add(NodeWarning.NoGate);
        if (gate.Trouble is { } trouble)
            warnings.Add(NodeWarning.Of(NodeWarning.GateRefused, $"{trouble}"));
        if (memory.Keys is null)
            warnings.Add(NodeWarning.NoKeys);
        if (memory.Topology is null)
            warnings.Add(NodeWarning.NoRevision);
        else if (memory.Topology.Nodes.All(n => n.Name != memory.Identity.Node))
            warnings.Add(NodeWarning.NotInTopology);
        warnings.AddRange(memory.LostEdits.Warnings);
        if (loop.Current is { } current)
        {
            warnings.AddRange(current.PathWarnings);
            warnings.AddRange(loop.KernelWarnings);
            if (current.Lateness.BadOfLate)
                warnings.Add(NodeWarning.LoopLate);
            if (commands.Drill is var (peers, until) && LeaseClock.Now < until)
                warnings.Add(NodeWarning.Of(NodeWarning.Drill, $"{string.Join(", ", peers)}"));
        }

        warnings.AddRange(events.Flaps.Warnings());
        warnings.AddRange(Disk.Warnings);
        if (events.DiskRefuses)
            warnings.Add(NodeWarning.DiskRefuses);
        foreach (var damage in state.Damage)
            warnings.Add(NodeWarning.Of(NodeWarning.StateDamaged, damage));
        foreach (var problem in settingsProblems())
            warnings.Add(NodeWarning.Of(NodeWarning.BadSetting, problem));
        foreach (var (resource, reason) in leftOvers.Left)
            warnings.Add(NodeWarning.Of(NodeWarning.LeftOver, $"{resource}: {reason}"));
        if (loop.WatchdogRefusal is { } refusal)
            warnings.Add(NodeWarning.Of(NodeWarning.WatchdogRefused, $"{refusal}"));
        return warnings;
    }
}
