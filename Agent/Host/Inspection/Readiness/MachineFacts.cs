using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>What a machine says of itself.</summary>
/// <param name="Name">As <c>uname -n</c> prints it.</param>
/// <param name="Release">As <c>uname -r</c> prints it.</param>
/// <param name="Rivals">Running daemons that set addresses or the IPVS table themselves.</param>
public sealed record MachineFacts(string Name, string Release, bool ClockIsSynchronised, bool HasGate, bool HasIpvs, IReadOnlyList<string> Rivals)
{
    /// <summary>Their names as the kernel has them, at most 15 characters (proc_pid_comm(5)).</summary>
    private static readonly HashSet<string> KnownRivals = new(["heartbeat", "ldirectord", "keepalived", "corosync", "pacemakerd", "pacemaker-contr", "ucarp"], StringComparer.Ordinal);

    /// <value>What to tell a director without <see cref="HasIpvs"/>.</value>
    public Sentence WhyNoIpvs { get; init; } = IpvsSupport.Missing;

    /// <value>How the agent was told to simulate IPVS where the kernel has none; null: it was not.</value>
    public Sentence? IpvsStandIn { get; init; }

    /// <value>Why the VIP filter is without its eBPF layer, on some interface or on all; null when it is complete.</value>
    public string? GateLimitation { get; init; }

    public static MachineFacts Read(IKernel kernel)
    {
        return new(
            kernel.Settings.Read("kernel/hostname") ?? "",
            kernel.Settings.Read("kernel/osrelease") ?? "",
            SystemClock.IsSynchronised,
            kernel.Gate.Supported,
            kernel.Ipvs.Available,
            [.. Processes().Where(KnownRivals.Contains).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)])
        {
            WhyNoIpvs = IpvsSupport.WhyUnavailable(kernel.Ipvs),
            IpvsStandIn = IpvsSupport.StandInNote,
            GateLimitation = kernel.Gate.Limitation,
        };
    }

    private static IEnumerable<string> Processes()
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc").Where(f => char.IsAsciiDigit(f[^1])))
        {
            string name;
            try
            {
                name = File.ReadAllText(folder + "/comm").TrimEnd('\n');
            }
            catch (IOException)
            {
                continue; // it has ended meanwhile
            }

            yield return name;
        }
    }
}
