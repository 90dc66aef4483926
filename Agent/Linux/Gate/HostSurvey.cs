using System.Net;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Route;

namespace ClusterPortal.Agent.Linux.Gate;

/// <param name="Silent">It has no neighbours: the loopback, a tunnel, a dummy.</param>
/// <param name="Port">It belongs to a bridge or bond, through which all of the host's own traffic on it goes.</param>
internal sealed record HostLink(int Index, string Name, bool Loopback, bool Silent, bool Port, bool Ethernet, bool Veth);

/// <summary>What the filter needs to know of the host's interfaces and addresses, read with two dumps.</summary>
internal sealed class HostSurvey
{
    public const byte Permanent = 0x80; // linux/if_addr.h IFA_F_PERMANENT

    public static readonly HostSurvey Empty = new([], []);

    private const ushort PortKind = 4; // linux/if_link.h IFLA_INFO_SLAVE_KIND
    private const ushort EthernetType = 1; // linux/if_arp.h ARPHRD_ETHER

    private readonly Dictionary<string, HostLink> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<IPAddress, HostLink> _served = [];
    private readonly (IPNetwork Network, HostLink Link)[] _networks;

    private HostSurvey(List<HostLink> links, List<HostAddress> addresses)
    {
        Links = links;
        var byIndex = new Dictionary<int, HostLink>();
        foreach (var link in links)
            byIndex[link.Index] = _byName[link.Name] = link;
        var networks = new HashSet<(IPNetwork Network, HostLink Link)>();
        foreach (var (address, permanent) in addresses)
        {
            if (!byIndex.TryGetValue(address.Index, out var link))
                continue;
            // The agent's own VIPs always have a lifetime.
            if (link.Silent && permanent)
                _served[address.Address] = link.Loopback ? _served.GetValueOrDefault(address.Address, link) : link;
            else if (!link.Silent && address.PrefixLength is not (32 or 128))
                networks.Add((new IPNetwork(address.Address, address.PrefixLength), link));
        }

        _networks = [.. networks.OrderByDescending(n => n.Network.PrefixLength).ThenBy(n => n.Link.Index)];
    }

    public IReadOnlyList<HostLink> Links { get; }

    public static HostSurvey Read(NetlinkClient route) =>
        new(route.Collect(LinkMessage.WriteDump, ReadLink, "list links"),
            route.Collect(AddressMessage.WriteDump, ReadAddress, "list addresses"));

    /// <summary>Asks the kernel whether any of these addresses is set now.</summary>
    public static bool IsAnySet(NetlinkClient route, IReadOnlySet<IPAddress> addresses) => addresses.Count > 0
        && route.Collect(AddressMessage.WriteDump, ReadAddress, "list addresses").Exists(set => addresses.Contains(set.Address.Address));

    /// <summary>The device that has a real server's copy of the VIP, a tunnel rather than the loopback; null: none.</summary>
    public HostLink? ServedOn(IPAddress address) => _served.GetValueOrDefault(address);

    public HostLink? HomeOf(IPAddress address, string? named)
    {
        if (named is not null && _byName.TryGetValue(named, out var home))
            return home;
        foreach (var (network, link) in _networks)
        {
            if (network.Contains(address))
                return link;
        }

        return null;
    }

    private static unsafe HostLink? ReadLink(NetlinkMessage message)
    {
        if (LinkMessage.Read(message) is not { } link)
            return null;
        var port = false;
        var veth = false;
        foreach (var attribute in message.Attributes(sizeof(LinkHeader)))
        {
            if (attribute.Type != RouteConstants.LinkInfo)
                continue;
            foreach (var part in attribute.Nested)
            {
                port |= part.Type == PortKind && part.Text is "bridge" or "bond" or "team" or "openvswitch";
                veth |= part.Type == RouteConstants.LinkKind && part.Text == "veth";
            }
        }

        var ethernet = message.Header<LinkHeader>().Type == EthernetType;
        return new HostLink(link.Index, link.Name, link.Loopback, link.Loopback || link.NoArp, port, ethernet, veth);
    }

    private static HostAddress? ReadAddress(NetlinkMessage message) =>
        AddressMessage.Read(message) is { } address
            ? new HostAddress(address, (message.Header<AddressHeader>().Flags & Permanent) != 0)
            : null;

    private sealed record HostAddress(KernelAddress Address, bool IsPermanent);
}
