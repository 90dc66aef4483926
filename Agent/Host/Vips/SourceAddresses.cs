using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Finds, in one reading of the host's addresses, the VIPs that the kernel would choose as the source of its own connections.
/// </summary>
internal sealed class SourceAddresses
{
    private readonly Dictionary<InterfaceAddress, int> _places = [];
    private readonly List<(InterfaceAddress Address, int Place)> _own = [];
    private readonly Dictionary<(string Interface, IPNetwork Network), Neighbourhood> _neighbourhoods = [];

    /// <param name="listed">In the kernel's order.</param>
    public SourceAddresses(IEnumerable<InterfaceAddress> listed, IReadOnlyDictionary<string, Link> links, IReadOnlySet<IPAddress> vips)
    {
        foreach (var (place, address) in listed.Index())
        {
            if (vips.Contains(address.Address))
                _places[Identity(address)] = place;
            else if (!address.Address.IsIPv6LinkLocal && links.GetValueOrDefault(address.Interface) is { Loopback: false })
                _own.Add((address, place));
        }
    }

    /// <summary>What a VIP's network has of the node's own addresses.</summary>
    /// <param name="Behind">IPv4: the place in the kernel's list that the VIP must come after; -1: any will do.</param>
    /// <param name="Covered">An own address on the interface has a wider network that includes the VIP's.</param>
    /// <param name="Alone">There is no own address of its family on the interface, nor in its network elsewhere.</param>
    private sealed record Neighbourhood(int Behind, bool Covered, bool Alone);

    public bool IsListed(InterfaceAddress vip) => _places.ContainsKey(Identity(vip));

    /// <summary>IPv6: deprecating the VIP would leave the node without a usable source for the VIP's network.</summary>
    public bool IsNeededAsSource(InterfaceAddress vip) => vip.PrefixLength < 128 && Around(vip).Alone;

    /// <summary>IPv4: the route to the VIP's network would be more specific than the node's own, and name the VIP as its source.</summary>
    public bool IsCovered(InterfaceAddress vip) => vip.PrefixLength < 32 && Around(vip).Covered;

    /// <summary>IPv4: the kernel takes the first suitable address of an interface, and the VIP comes before the node's own.</summary>
    public bool IsAhead(InterfaceAddress vip) => _places.TryGetValue(Identity(vip), out var place) && place < Around(vip).Behind;

    // The kernel tells IPv4 addresses apart by their prefix length too, and IPv6 addresses not.
    private static InterfaceAddress Identity(InterfaceAddress address) =>
        new(address.Interface, address.Address, address.Address.AddressFamily == AddressFamily.InterNetwork ? address.PrefixLength : 128);

    private Neighbourhood Around(InterfaceAddress vip)
    {
        var network = vip.Network();
        if (_neighbourhoods.TryGetValue((vip.Interface, network), out var known))
            return known;
        var here = _own.FindAll(o => o.Address.Interface == vip.Interface && o.Address.Address.AddressFamily == vip.Address.AddressFamily);
        var sameNetwork = here.FindIndex(o => o.Address.PrefixLength == vip.PrefixLength && network.Contains(o.Address.Address));
        return _neighbourhoods[(vip.Interface, network)] = new Neighbourhood(
            here.Count == 0 ? -1 : here[Math.Max(0, sameNetwork)].Place,
            vip.PrefixLength < 32
                && here.Exists(o => o.Address.PrefixLength < vip.PrefixLength && o.Address.Network().Contains(vip.Address)),
            here.Count == 0 && !_own.Exists(o => network.Contains(o.Address.Address)));
    }
}
