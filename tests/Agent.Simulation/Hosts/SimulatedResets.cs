using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>Resetting clients takes time, and now and then more than a stop waits for.</summary>
/// <param name="began">The deadline of the stops has changed.</param>
internal sealed class SimulatedResets(AgentProcess process, Action began) : ISocketResets
{
    public bool IsEnabled => process.Cluster.Delivery.HasOpenConnections;

    public void Begin(IReadOnlySet<IPAddress> vips, ClusterTopology topology, Action done)
    {
        process.Cluster.Pause?.NoteHarm($"{process.Machine.Name} resets its clients");
        var random = process.Cluster.HostRandom;
        var takes = random.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(random.OneIn(4) ? 400 : 10));
        process.Cluster.Scheduler.After(takes, () => process.Work(done));
        began();
    }

    public void Finish() => process.Cluster.Trace.Write(process.Machine.Name, $"    clients are reset");
}
