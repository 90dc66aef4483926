using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Switches machines off from outside, whatever they are doing.</summary>
internal static class FenceDevices
{
    public static void Fence(AgentProcess process, string node)
    {
        var cluster = process.Cluster;
        cluster.Scheduler.After(cluster.Troubles.Fencing, () =>
        {
            if (cluster.Troubles.Unfenceable.Contains(node))
            {
                process.Guarded(() => process.Enqueue(new FenceFailed(node, Sentence.Verbatim("the device does not answer"))));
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
