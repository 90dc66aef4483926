using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Benchmarks.Probes;

/// <summary>Clients and switches are machines of their own. Here they share processors with what is measured, and a probe that waits for one would count that as a gap.</summary>
internal static class OwnMachine
{
    /// <summary>The calling thread goes before agents and all else, where the system allows it.</summary>
    public static void Pretend() => RealTime.TryRaise(RealTime.DefaultPriority + 1);
}
