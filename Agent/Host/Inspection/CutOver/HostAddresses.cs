using System.Net;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>The addresses that the kernel has at one moment, whoever has set them.</summary>
internal sealed class HostAddresses
{
    private readonly HashSet<string> _silent;
    private readonly ILookup<IPAddress, InterfaceAddress> _byAddress;

    /// <exception cref="KernelException">The host cannot be read.</exception>
    public HostAddresses(IKernel kernel)
    {
        var links = kernel.Links.List();
        All = [.. kernel.Addresses.List().Where(a => !links.Any(l => l.Loopback && l.Name == a.Interface))];
        _byAddress = All.ToLookup(one => one.Address);
        _silent = links.Where(l => l.HardwareAddress.GetAddressBytes().Length != 6 || l.Name.StartsWith("dummy", StringComparison.Ordinal))
            .Select(l => l.Name).ToHashSet(StringComparer.Ordinal);
    }

    /// <value>Without those of the loopback interface.</value>
    public IReadOnlyList<InterfaceAddress> All { get; }

    /// <summary>Where a VIP is set. On a tunnel or dummy interface it is a real server's, unless the topology wants it there.</summary>
    public List<InterfaceAddress> Of(ResolvedAddress vip) =>
    [
        .. _byAddress[IPAddress.Parse(vip.Resource.Address)]
            .Where(set => set.Interface == vip.Address?.Interface || !_silent.Contains(set.Interface)),
    ];
}
