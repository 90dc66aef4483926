using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Switches machines off from outside, whatever they are doing.</summary>
internal sealed class FenceDevices(AgentProcess process)
{
    /// <summary>By node: when the delay of its request ends.</summary>
    private readonly Dictionary<string, long> _delayed = new(StringComparer.Ordinal);

    public void Fence(string node)
    {
        if (process.Topology.FenceDevices.FirstOrDefault(device => device.Nodes.Contains(node)) is not { DelayMs: > 0 } slow)
        {
            SwitchOff(node);
            return;
        }

        var due = process.Cluster.Scheduler.Now + TimeSpan.FromMilliseconds(slow.DelayMs).Ticks;
        _delayed[node] = due;
        process.Cluster.Scheduler.At(due, () => process.Guarded(() =>
        {
            if (_delayed.GetValueOrDefault(node) == due && _delayed.Remove(node))
                SwitchOff(node);
        }));
    }

    public void Withdraw(string node)
    {
        if (_delayed.Remove(node))
            process.Enqueue(new FenceFailed(node, FenceFailed.Dropped));
    }

    private FenceFailed? Refusal(string node)
    {
        var troubles = process.Cluster.Troubles;
        if (troubles.Distrusting.Contains(process.Machine.Name))
            return new FenceFailed(node, Sentence.Verbatim("the device has lied before")) { DistrustsDevice = true };
        var isSilent = troubles.Unfenceable.Contains(node) || troubles.WithoutDevices.Contains(process.Machine.Name);
        return isSilent ? new FenceFailed(node, Sentence.Verbatim("the device does not answer")) : null;
    }

    private void SwitchOff(string node)
    {
        var cluster = process.Cluster;
        cluster.Pause?.NoteHarm($"{process.Machine.Name} fences {node}");
        cluster.Scheduler.After(cluster.Troubles.Fencing, () =>
        {
            if (Refusal(node) is { } refusal)
            {
                process.Guarded(() => process.Enqueue(refusal));
                return;
            }

            var machine = cluster[node];
            machine.PowerOff();
            if (cluster.Troubles.RebootAfter is { } pause)
                cluster.Scheduler.After(pause, () => machine.PowerOn(ratePpm: 0));
            process.Guarded(() => process.Enqueue(new NodeFenced(node)));
        });
    }
}
