using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What a director does and says on a kernel without ip_vs.</summary>
public static class IpvsSupport
{
    public static Sentence Missing { get; } =
        $"the kernel has no ip_vs, so this node cannot be a director: run modprobe ip_vs, and list ip_vs in /etc/modules-load.d";

    public static Sentence Simulated { get; } =
        $"nothing is balanced: the kernel has no ip_vs, and CLUSTERPORTAL_SIMULATE_IPVS=1 keeps the table in memory";

    /// <value>For demonstrations. It has no effect where the kernel has ip_vs.</value>
    public static bool SimulationRequested => Environment.GetEnvironmentVariable("CLUSTERPORTAL_SIMULATE_IPVS") == "1";
}
