using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Tells the addresses that an agent added from all others. Every release gives a VIP a lifetime that ends just after the lease, so the
/// lifetime identifies it without a record, also after a crash or an upgrade. Static addresses are permanent, and those of DHCP and
/// autoconfiguration last much longer. Safe from any thread.
/// </summary>
internal sealed class AddressOwnership(IKernel kernel, LeaseClock lease)
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly HashSet<(string Interface, IPAddress Address)> _inherited = [];
    private TimeSpan _longestLease;

    /// <summary>This or an earlier process may have held a lease of this length.</summary>
    public void AllowFor(TimeSpan length)
    {
        lock (_lock)
            _longestLease = length > _longestLease ? length : _longestLease;
    }

    /// <summary>In a take-over, the predecessor's addresses count as the agent's until it has replaced or removed them.</summary>
    public void Inherit(IEnumerable<InterfaceAddress> addresses)
    {
        lock (_lock)
            _inherited.UnionWith(addresses.Select(Place));
    }

    /// <summary>All addresses of the host, in the kernel's order.</summary>
    /// <exception cref="KernelException">They cannot be read.</exception>
    public (List<InterfaceAddress> Agents, List<InterfaceAddress> Foreign) Read()
    {
        var (end, now) = (lease.End, LeaseClock.Now);
        AllowFor(end > now ? end - now : TimeSpan.Zero);
        var listed = kernel.Addresses.ListWithLifetimes();
        var ipv6 = listed.Count(a => a.Address.Address.AddressFamily == AddressFamily.InterNetworkV6);
        var (agents, foreign) = (new List<InterfaceAddress>(), new List<InterfaceAddress>());
        lock (_lock)
        {
            var longest = _longestLease + Margin + TimeSpan.FromSeconds(GateLease.IPv6RenewalSeconds(ipv6));
            if (_inherited.Count > 0)
                _inherited.IntersectWith(listed.Where(a => !(a.Lifetime <= longest)).Select(a => Place(a.Address)));
            foreach (var (address, lifetime) in listed)
                (lifetime <= longest || _inherited.Contains(Place(address)) ? agents : foreign).Add(address);
        }

        return (agents, foreign);
    }

    /// <summary>Without the prefix length, which the kernel ignores when it replaces an IPv6 address.</summary>
    public static (string Interface, IPAddress Address) Place(InterfaceAddress address) => (address.Interface, address.Address);
}
