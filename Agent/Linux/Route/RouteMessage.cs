using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>A route as the kernel has it: by the interface's number.</summary>
/// <param name="Metric">RTA_PRIORITY: less is better.</param>
internal sealed record KernelRoute(IPNetwork Destination, IPAddress? Gateway, int Index, uint Metric)
{
    public uint Table { get; init; }

    public RouteType? Type { get; init; }

    public IPAddress? Source { get; init; }

    public byte Protocol { get; init; }
}

/// <summary>RTM_NEWROUTE, RTM_DELROUTE and RTM_GETROUTE.</summary>
internal static class RouteMessage
{
    /// <summary>RTN_BLACKHOLE; RTN_UNREACHABLE, RTN_PROHIBIT and RTN_THROW follow in the order of <see cref="RouteType"/>.</summary>
    private const byte FirstType = 6;

    private const ushort PreferredSource = 7; // RTA_PREFSRC
    private const uint OnLink = 4; // RTNH_F_ONLINK

    public static void WriteDump(NetlinkRequest request, uint sequence)
    {
        var writer = request.Writer();
        using (writer.Message(RouteConstants.GetRoute, NetlinkConstants.Request | NetlinkConstants.Dump, sequence))
            writer.Header(default(RouteHeader));
    }

    /// <param name="type">RTM_NEWROUTE, which refuses to replace another route, or RTM_DELROUTE.</param>
    public static void Write(NetlinkRequest request, uint sequence, ushort type, NetworkRoute route, int index, byte protocol)
    {
        var adds = type == RouteConstants.NewRoute;
        var flags = NetlinkConstants.Request | NetlinkConstants.Acknowledge
            | (adds ? NetlinkConstants.Create : 0) | (adds && !route.Prepend ? NetlinkConstants.Exclusive : 0);
        var family = route.Destination.BaseAddress.AddressFamily;
        var writer = request.Writer();
        using (writer.Message(type, (ushort)flags, sequence))
        {
            writer.Header(new RouteHeader
            {
                Family = Family(family),
                DestinationLength = (byte)route.Destination.PrefixLength,
                Protocol = protocol,
                Scope = !adds ? RouteConstants.ScopeNowhere
                    : route is { Gateway: null, Type: null } && family == AddressFamily.InterNetwork ? RouteConstants.ScopeLink : (byte)0,
                Type = route.Type is { } special ? (byte)(FirstType + (int)special) : RouteConstants.TypeUnicast,
                Flags = route.OnLink ? OnLink : 0,
            });
            writer.Put(RouteConstants.RouteTable, route.Table);
            if (route.Metric != 0)
                writer.Put(RouteConstants.RoutePriority, route.Metric);
            if (route.Source is { } source)
                writer.Put(PreferredSource, source);
            if (route.Destination.PrefixLength > 0)
                writer.Put(RouteConstants.RouteDestination, route.Destination.BaseAddress);
            if (route.Gateway?.AddressFamily == family)
                writer.Put(RouteConstants.RouteGateway, route.Gateway);
            else if (route.Gateway is { } other)
                writer.Put(RouteConstants.RouteVia, (ReadOnlySpan<byte>)[Family(other.AddressFamily), 0, .. other.GetAddressBytes()]);
            if (index != 0)
                writer.Put(RouteConstants.RouteInterface, (uint)index);
        }
    }

    /// <summary>Null for what is no unicast route of the main table.</summary>
    public static KernelRoute? Read(NetlinkMessage message) =>
        ReadAny(message) is { Type: null, Table: RouteConstants.TableMain } route ? route : null;

    /// <summary>Null for local, broadcast and multicast routes.</summary>
    public static unsafe KernelRoute? ReadAny(NetlinkMessage message)
    {
        if (message.Type != RouteConstants.NewRoute)
            return null;
        var header = message.Header<RouteHeader>();
        var destination = header.Family == RouteConstants.FamilyIPv6 ? IPAddress.IPv6Any : IPAddress.Any;
        IPAddress? gateway = null, source = null;
        var index = 0;
        uint metric = 0, table = header.Table;
        foreach (var attribute in message.Attributes(sizeof(RouteHeader)))
        {
            switch (attribute.Type)
            {
                case RouteConstants.RouteDestination: destination = attribute.Address; break;
                case RouteConstants.RouteGateway: gateway = attribute.Address; break;
                case RouteConstants.RouteVia when attribute.Value.Length > 2: gateway = new IPAddress(attribute.Value[2..]); break; // struct rtvia: family, address
                case RouteConstants.RouteInterface: index = attribute.Read<int>(); break;
                case RouteConstants.RoutePriority: metric = attribute.UInt32; break;
                case PreferredSource: source = attribute.Address; break;
                case RouteConstants.RouteTable: table = attribute.UInt32; break;
            }
        }

        var special = (RouteType)(header.Type - FirstType);
        if (header.Family is not (RouteConstants.FamilyIPv4 or RouteConstants.FamilyIPv6)
            || (header.Type != RouteConstants.TypeUnicast && !Enum.IsDefined(special)))
        {
            return null;
        }

        return new KernelRoute(new IPNetwork(destination, header.DestinationLength), gateway, index, metric)
        {
            Table = table,
            Type = header.Type == RouteConstants.TypeUnicast ? null : special,
            Source = source,
            Protocol = header.Protocol,
        };
    }

    private static byte Family(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? RouteConstants.FamilyIPv6 : RouteConstants.FamilyIPv4;
}
