using System.Net.NetworkInformation;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>RTM_NEWLINK and RTM_GETLINK.</summary>
internal static class LinkMessage
{
    public static unsafe void WriteDump(NetlinkRequest request, uint sequence)
    {
        var writer = request.Writer();
        using (writer.Message(RouteConstants.GetLink, NetlinkConstants.Request | NetlinkConstants.Dump, sequence))
        {
            writer.Header(default(LinkHeader));
            writer.Put(RouteConstants.LinkExtendedMask, RouteConstants.SkipStatistics);
        }
    }

    public static void WriteGet(NetlinkRequest request, uint sequence, string name)
    {
        var writer = request.Writer();
        using (writer.Message(RouteConstants.GetLink, NetlinkConstants.Request, sequence))
        {
            writer.Header(default(LinkHeader));
            writer.Put(RouteConstants.LinkName, name);
            writer.Put(RouteConstants.LinkExtendedMask, RouteConstants.SkipStatistics);
        }
    }

    /// <summary>The notice says that the link's frames may now enter the network by another switch port.</summary>
    public static unsafe bool IsFailover(NetlinkMessage message)
    {
        foreach (var attribute in message.Attributes(sizeof(LinkHeader)))
        {
            if (attribute.Type == RouteConstants.LinkEvent)
                return attribute.UInt32 is RouteConstants.EventBondFailover or RouteConstants.EventNotifyPeers;
        }

        return false;
    }

    /// <summary>When the first IPv4 address of a network goes, the next takes its place; else the kernel takes all others with it.</summary>
    public static void WritePromoteSecondaries(NetlinkRequest request, uint sequence, int index)
    {
        var writer = request.Writer();
        using (writer.Message(RouteConstants.SetLink, NetlinkConstants.Request | NetlinkConstants.Acknowledge, sequence))
        {
            writer.Header(new LinkHeader { Index = index });
            using (writer.Nest(RouteConstants.LinkFamilies))
            using (writer.Nest(RouteConstants.FamilyIPv4))
            using (writer.Nest(RouteConstants.LinkSettings))
                writer.Put(RouteConstants.PromoteSecondaries, 1u);
        }
    }

    public static void WriteCreate(NetlinkRequest request, uint sequence, string name, string kind)
    {
        var writer = request.Writer();
        const ushort flags =
            NetlinkConstants.Request | NetlinkConstants.Acknowledge | NetlinkConstants.Create | NetlinkConstants.Exclusive;
        using (writer.Message(RouteConstants.NewLink, flags, sequence))
        {
            writer.Header(default(LinkHeader));
            writer.Put(RouteConstants.LinkName, name);
            using (writer.Nest(RouteConstants.LinkInfo))
                writer.Put(RouteConstants.LinkKind, kind);
        }
    }

    public static void WriteMacvlan(NetlinkRequest request, uint sequence, string name, int parent, PhysicalAddress address)
    {
        const ushort data = 2, mode = 1; // linux/if_link.h IFLA_INFO_DATA, IFLA_MACVLAN_MODE
        const uint bridge = 4; // in private mode, the parent would miss the broadcasts of an owner with the same MAC address
        const ushort flags =
            NetlinkConstants.Request | NetlinkConstants.Acknowledge | NetlinkConstants.Create | NetlinkConstants.Exclusive;
        var writer = request.Writer();
        using (writer.Message(RouteConstants.NewLink, flags, sequence))
        {
            writer.Header(default(LinkHeader));
            writer.Put(RouteConstants.LinkName, name);
            writer.Put(RouteConstants.LinkLower, (uint)parent);
            writer.Put(RouteConstants.LinkHardwareAddress, address.GetAddressBytes());
            using (writer.Nest(RouteConstants.LinkInfo))
            {
                writer.Put(RouteConstants.LinkKind, "macvlan");
                using (writer.Nest(data))
                    writer.Put(mode, bridge);
            }
        }
    }

    public static void WriteDelete(NetlinkRequest request, uint sequence, int index)
    {
        var writer = request.Writer();
        using (writer.Message(RouteConstants.DeleteLink, NetlinkConstants.Request | NetlinkConstants.Acknowledge, sequence))
            writer.Header(new LinkHeader { Index = index });
    }

    public static void WriteUp(NetlinkRequest request, uint sequence, string name, bool up, bool noArp = false)
    {
        var changed = RouteConstants.FlagUp | (noArp ? RouteConstants.FlagNoArp : 0);
        var writer = request.Writer();
        using (writer.Message(RouteConstants.NewLink, NetlinkConstants.Request | NetlinkConstants.Acknowledge, sequence))
        {
            writer.Header(new LinkHeader { Flags = up ? changed : changed & ~RouteConstants.FlagUp, Change = changed });
            writer.Put(RouteConstants.LinkName, name);
        }
    }

    public static void WriteDormant(NetlinkRequest request, uint sequence, string name, bool dormant)
    {
        const ushort operationalState = 16; // IFLA_OPERSTATE
        const byte isDormant = 5, isUp = 6; // IF_OPER_DORMANT, IF_OPER_UP
        var writer = request.Writer();
        using (writer.Message(RouteConstants.NewLink, NetlinkConstants.Request | NetlinkConstants.Acknowledge, sequence))
        {
            writer.Header(default(LinkHeader));
            writer.Put(RouteConstants.LinkName, name);
            writer.Put(operationalState, dormant ? isDormant : isUp);
        }
    }

    /// <summary>Null when the message is about something else. A link that is deleted reads as down and without carrier.</summary>
    public static unsafe Link? Read(NetlinkMessage message)
    {
        if (message.Type is not (RouteConstants.NewLink or RouteConstants.DeleteLink))
            return null;
        var header = message.Header<LinkHeader>();
        if (header.Family != 0) // a bridge's own notices (AF_BRIDGE) are about its ports
            return null;
        var name = "";
        var hardware = PhysicalAddress.None;
        var lower = 0;
        var lowerIsHere = true;
        foreach (var attribute in message.Attributes(sizeof(LinkHeader)))
        {
            if (attribute.Type == RouteConstants.LinkName)
                name = attribute.Text;
            else if (attribute.Type == RouteConstants.LinkHardwareAddress)
                hardware = new PhysicalAddress(attribute.Value.ToArray());
            else if (attribute.Type == RouteConstants.LinkLower)
                lower = attribute.Read<int>();
            else if (attribute.Type == RouteConstants.LinkLowerNamespace)
                lowerIsHere = false; // the other end of a veth pair, numbered elsewhere
        }

        var there = message.Type == RouteConstants.NewLink;
        return new Link(
            header.Index,
            name,
            hardware,
            there && (header.Flags & RouteConstants.FlagUp) != 0,
            there && (header.Flags & RouteConstants.FlagCarrier) != 0,
            (header.Flags & RouteConstants.FlagLoopback) != 0,
            lowerIsHere && lower != header.Index ? lower : 0)
        {
            NoArp = (header.Flags & RouteConstants.FlagNoArp) != 0,
        };
    }
}
