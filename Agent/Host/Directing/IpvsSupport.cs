using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What a director does and says on a kernel that lacks ip_vs, or does not let the agent use it.</summary>
public static class IpvsSupport
{
    public static Sentence Missing { get; } =
        $"the kernel has no ip_vs, so this node cannot be a director: run modprobe ip_vs, and list ip_vs in /etc/modules-load.d";

    public static Sentence NoFtpHelper { get; } =
        $"FTP transfers fail, because the agent could not load ip_vs_ftp for port 21: run modprobe ip_vs_ftp, in a container on its host";

    public static Sentence Simulated { get; } =
        $"nothing is balanced: IPVS is not available, and CLUSTERPORTAL_SIMULATE_IPVS=1 keeps the table in memory";

    public static Sentence Forwarded { get; } = $"IPVS needs root and the module ip_vs, so the demo's forwarder balances with nftables";

    public static Sentence BeyondForwarder { get; } =
        $"a service is not balanced: the demo's forwarder handles only TCP ports over IPv4 with direct routing";

    /// <value>Agent/Demo sets it before the agent starts. Without it, <c>forward</c> means the same as 1.</value>
    public static Func<IKernel, IForwardingTable>? Forwarder { get; set; }

    /// <value>What stands in for ip_vs where it is unavailable; null: nothing does. For demonstrations.</value>
    public static Sentence? StandInNote => Forwards ? Forwarded : Requested is "1" or "forward" ? Simulated : null;

    private static string? Requested => Environment.GetEnvironmentVariable("CLUSTERPORTAL_SIMULATE_IPVS");

    private static bool Forwards => Requested == "forward" && Forwarder is not null;

    /// <summary>The reason and the remedy, for a table that is not <see cref="IIpvs.Available"/>.</summary>
    internal static Sentence WhyUnavailable(IIpvs ipvs)
    {
        if (ipvs.Denial is not { } denial)
            return Missing;
        return $"the agent may not use IPVS ({denial.Said}), so this node cannot be a director: "
            + $"run it as the host's root with CAP_NET_ADMIN, not in an unprivileged container";
    }

    public static Sentence ForwarderFailed(Sentence reason) =>
        $"nothing is balanced: IPVS is not available, and nft failed for the demo's forwarder: {reason}";

    /// <summary>The table that <see cref="StandInNote"/> describes.</summary>
    public static IIpvs? StandInTable(IKernel kernel) => Forwards ? Forwarder!(kernel) : StandInNote is null ? null : new MemoryIpvs();
}
