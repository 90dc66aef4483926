using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>RTM_NEWRULE, RTM_DELRULE and RTM_GETRULE (linux/fib_rules.h). struct fib_rule_hdr has the layout of struct rtmsg.</summary>
internal static class RuleMessage
{
    public const ushort New = 32;
    public const ushort Delete = 33;
    private const ushort Get = 34;

    private const ushort Destination = 1; // FRA_DST
    private const ushort Source = 2; // FRA_SRC
    private const ushort Incoming = 3; // FRA_IIFNAME
    private const ushort Priority = 6; // FRA_PRIORITY
    private const ushort Fwmark = 10; // FRA_FWMARK
    private const ushort Table = 15; // FRA_TABLE
    private const ushort Outgoing = 17; // FRA_OIFNAME
    private const byte ToTable = 1; // FR_ACT_TO_TBL

    public static void WriteDump(NetlinkRequest request, uint sequence)
    {
        var writer = request.Writer();
        using (writer.Message(Get, NetlinkConstants.Request | NetlinkConstants.Dump, sequence))
            writer.Header(default(RouteHeader));
    }

    public static void Write(NetlinkRequest request, uint sequence, ushort type, NetworkRule rule)
    {
        var flags = NetlinkConstants.Request | NetlinkConstants.Acknowledge | (type == New ? NetlinkConstants.Create : 0);
        var writer = request.Writer();
        using (writer.Message(type, (ushort)flags, sequence))
        {
            writer.Header(new RouteHeader
            {
                Family = rule.From.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6
                    ? RouteConstants.FamilyIPv6 : RouteConstants.FamilyIPv4,
                DestinationLength = (byte)rule.To.PrefixLength,
                SourceLength = (byte)rule.From.PrefixLength,
                Type = ToTable,
            });
            writer.Put(Priority, rule.Priority);
            writer.Put(Table, rule.Table);
            if (rule.From.PrefixLength > 0)
                writer.Put(Source, rule.From.BaseAddress);
            if (rule.To.PrefixLength > 0)
                writer.Put(Destination, rule.To.BaseAddress);
            if (rule.Fwmark != 0)
                writer.Put(Fwmark, rule.Fwmark);
            if (rule.Incoming is { } incoming)
                writer.Put(Incoming, incoming);
            if (rule.Outgoing is { } outgoing)
                writer.Put(Outgoing, outgoing);
        }
    }

    /// <summary>Null for rules of other families, and for those with another action.</summary>
    public static unsafe NetworkRule? Read(NetlinkMessage message)
    {
        if (message.Type != New || message.Header<RouteHeader>() is not
            { Type: ToTable, Family: RouteConstants.FamilyIPv4 or RouteConstants.FamilyIPv6 } header)
        {
            return null;
        }

        var any = new IPNetwork(header.Family == RouteConstants.FamilyIPv6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        var rule = new NetworkRule(0, any, any, header.Table);
        foreach (var attribute in message.Attributes(sizeof(RouteHeader)))
        {
            rule = attribute.Type switch
            {
                Destination => rule with { To = new IPNetwork(attribute.Address, header.DestinationLength) },
                Source => rule with { From = new IPNetwork(attribute.Address, header.SourceLength) },
                Incoming => rule with { Incoming = attribute.Text },
                Outgoing => rule with { Outgoing = attribute.Text },
                Priority => rule with { Priority = attribute.UInt32 },
                Fwmark => rule with { Fwmark = attribute.UInt32 },
                Table => rule with { Table = attribute.UInt32 },
                _ => rule,
            };
        }

        return rule;
    }
}
