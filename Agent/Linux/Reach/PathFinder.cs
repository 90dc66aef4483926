using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Route;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>Asks the kernel for its route to single addresses, as <c>ip route get</c> does. One instance sees one moment.</summary>
internal sealed class PathFinder(NetlinkClient netlink)
{
    private const byte Local = 2; // linux/rtnetlink.h RTN_LOCAL
    private const ushort PreferredSource = 7; // RTA_PREFSRC
    private const ushort Statistics = 23; // linux/if_link.h IFLA_STATS64, which begins with rx_packets
    private const uint TableEntry = 0x2000; // RTM_F_FIB_MATCH: a local address then names its own interface, not the loopback

    private readonly Dictionary<int, ClientPath?> _links = [];
    private readonly Dictionary<IPAddress, int?> _homes = [];

    public ClientPath? To(IPAddress address)
    {
        if (address.IsIPv6LinkLocal || Find(address, flags: 0) is not { Type: Local or RouteConstants.TypeUnicast } route)
            return null;
        if (route.Type == Local)
            return Over(HomeOf(address) ?? route.Index) is { } home ? home with { IsLocal = true } : null;
        var source = route.Source is { } own && HomeOf(own) == route.Index ? own : null;
        return Over(route.Index) is { } path ? path with { IsRouted = route.HasGateway, Gateway = route.Gateway, Source = source } : null;
    }

    private int? HomeOf(IPAddress own) => _homes.TryGetValue(own, out var index) ? index : _homes[own] = Find(own, TableEntry)?.Index;

    private ClientPath? Over(int index) => _links.TryGetValue(index, out var path) ? path : _links[index] = One((request, sequence) =>
    {
        var writer = request.Writer();
        using (writer.Message(RouteConstants.GetLink, NetlinkConstants.Request, sequence))
            writer.Header(new LinkHeader { Index = index });
    }, ReadLink);

    private FoundRoute? Find(IPAddress address, uint flags) => One((request, sequence) =>
    {
        var ipv6 = address.AddressFamily == AddressFamily.InterNetworkV6;
        var writer = request.Writer();
        using (writer.Message(RouteConstants.GetRoute, NetlinkConstants.Request, sequence))
        {
            writer.Header(new RouteHeader
            {
                Family = ipv6 ? RouteConstants.FamilyIPv6 : RouteConstants.FamilyIPv4,
                DestinationLength = (byte)(ipv6 ? 128 : 32),
                Flags = flags,
            });
            writer.Put(RouteConstants.RouteDestination, address);
        }
    }, ReadRoute);

    private T? One<T>(Action<NetlinkRequest, uint> write, Reading<T> read)
        where T : class
    {
        try
        {
            return netlink.Collect(write, read, "find a route").FirstOrDefault();
        }
        catch (KernelException)
        {
            return null; // unreachable, prohibited, a black hole, or a link that has just gone
        }
    }

    private static unsafe ClientPath? ReadLink(NetlinkMessage message)
    {
        if (LinkMessage.Read(message) is not { } link)
            return null;
        ulong received = 0;
        foreach (var attribute in message.Attributes(sizeof(LinkHeader)))
        {
            if (attribute.Type == Statistics && attribute.Value.Length >= sizeof(ulong))
                received = MemoryMarshal.Read<ulong>(attribute.Value);
        }

        return new(link, received);
    }

    private static unsafe FoundRoute? ReadRoute(NetlinkMessage message)
    {
        if (message.Type != RouteConstants.NewRoute)
            return null;
        var (index, hasGateway, source, gateway) = (0, false, (IPAddress?)null, (IPAddress?)null);
        foreach (var attribute in message.Attributes(sizeof(RouteHeader)))
        {
            hasGateway |= attribute.Type is RouteConstants.RouteGateway or RouteConstants.RouteVia;
            if (attribute.Type == RouteConstants.RouteInterface)
                index = attribute.Read<int>();
            else if (attribute.Type == PreferredSource)
                source = attribute.Address;
            else if (attribute.Type == RouteConstants.RouteGateway)
                gateway = attribute.Address;
        }

        return new(message.Header<RouteHeader>().Type, index, hasGateway, source, gateway);
    }

    private sealed record FoundRoute(byte Type, int Index, bool HasGateway, IPAddress? Source, IPAddress? Gateway);
}
