using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What a director does and says on a kernel without ip_vs.</summary>
public static class IpvsSupport
{
    public static Sentence Missing { get; } =
        $"the kernel has no ip_vs, so this node cannot be a director: run modprobe ip_vs, and list ip_vs in /etc/modules-load.d";

    public static Sentence Simulated { get; } =
        $"nothing is balanced: the kernel has no ip_vs, and CLUSTERPORTAL_SIMULATE_IPVS=1 keeps the table in memory";

    public static Sentence Forwarded { get; } = $"the kernel has no ip_vs, so the demo's forwarder balances with nftables";

    /// <value>What stands in for ip_vs where the kernel has none; null: nothing does. For demonstrations.</value>
    public static Sentence? StandInNote => Requested switch { "1" => Simulated, "forward" => Forwarded, _ => null };

    private static string? Requested => Environment.GetEnvironmentVariable("CLUSTERPORTAL_SIMULATE_IPVS");

    /// <summary>The table that <see cref="StandInNote"/> describes.</summary>
    public static IIpvs? StandInTable(IKernel kernel) =>
        Requested switch { "1" => new MemoryIpvs(), "forward" => new DemoForwarder(kernel), _ => null };
}
