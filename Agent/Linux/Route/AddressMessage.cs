using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>An address as the kernel has it: by the interface's number.</summary>
internal sealed record KernelAddress(int Index, IPAddress Address, int PrefixLength, IPAddress? Broadcast, string? Label)
{
    /// <value>What is left of it; null: the address is permanent.</value>
    public TimeSpan? Lifetime { get; init; }
}

/// <summary>RTM_NEWADDR, RTM_DELADDR and RTM_GETADDR.</summary>
internal static class AddressMessage
{
    public static void WriteDump(NetlinkRequest request, uint sequence)
    {
        var writer = request.Writer();
        using (writer.Message(RouteConstants.GetAddress, NetlinkConstants.Request | NetlinkConstants.Dump, sequence))
            writer.Header(default(AddressHeader));
    }

    /// <summary>Appends to a batch, of which only the last message asks for an acknowledgement.</summary>
    public static void WriteSet(NetlinkWriter writer, uint sequence, int index, AddressSetting setting)
    {
        const ushort flags = NetlinkConstants.Request | NetlinkConstants.Create | NetlinkConstants.Replace;
        var address = setting.Address;
        var ipv6 = address.Address.AddressFamily == AddressFamily.InterNetworkV6;
        using (writer.Message(RouteConstants.NewAddress, flags, sequence))
        {
            WriteIdentity(writer, index, address);
            if (address.Broadcast is not null)
                writer.Put(RouteConstants.AddressBroadcast, address.Broadcast);
            if (address.Label is not null)
                writer.Put(RouteConstants.AddressLabel, address.Label);
            writer.Put(RouteConstants.AddressFlags,
                (ipv6 ? RouteConstants.NoDuplicateDetection : 0) | (setting.NoPrefixRoute ? RouteConstants.NoPrefixRoute : 0));
            if (setting.Metric != 0)
                writer.Put(RouteConstants.AddressMetric, setting.Metric);
            WriteLifetime(writer, setting.Lifetime, ipv6 && setting.Deprecated);
        }
    }

    /// <summary>Appends to a batch, like <see cref="WriteSet"/>.</summary>
    public static void WriteDelete(NetlinkWriter writer, uint sequence, int index, InterfaceAddress address)
    {
        using (writer.Message(RouteConstants.DeleteAddress, NetlinkConstants.Request, sequence))
            WriteIdentity(writer, index, address);
    }

    public static KernelAddress? Read(NetlinkMessage message) => message.Type == RouteConstants.NewAddress ? Parse(message) : null;

    public static KernelAddress? ReadDeleted(NetlinkMessage message) =>
        message.Type == RouteConstants.DeleteAddress ? Parse(message) : null;

    private static unsafe KernelAddress? Parse(NetlinkMessage message)
    {
        var header = message.Header<AddressHeader>();
        IPAddress? peer = null, local = null, broadcast = null;
        string? label = null;
        var seconds = uint.MaxValue;
        foreach (var attribute in message.Attributes(sizeof(AddressHeader)))
        {
            switch (attribute.Type)
            {
                case RouteConstants.AddressPeer: peer = attribute.Address; break;
                case RouteConstants.AddressLocal: local = attribute.Address; break;
                case RouteConstants.AddressBroadcast: broadcast = attribute.Address; break;
                case RouteConstants.AddressLabel: label = attribute.Text; break;
                case RouteConstants.AddressLifetime: seconds = attribute.Read<AddressLifetime>().Valid; break;
            }
        }

        // IFA_ADDRESS is the other end of a point-to-point link where IFA_LOCAL is there too (linux/if_addr.h).
        if ((local ?? peer) is not { } address)
            return null;
        return new KernelAddress((int)header.Index, address, header.PrefixLength, broadcast, label)
        {
            Lifetime = seconds == uint.MaxValue ? null : TimeSpan.FromSeconds(seconds),
        };
    }

    private static void WriteIdentity(NetlinkWriter writer, int index, InterfaceAddress address)
    {
        writer.Header(new AddressHeader
        {
            Family = address.Address.AddressFamily == AddressFamily.InterNetworkV6 ? RouteConstants.FamilyIPv6 : RouteConstants.FamilyIPv4,
            PrefixLength = (byte)address.PrefixLength,
            Scope = IPAddress.IsLoopback(address.Address) ? RouteConstants.ScopeHost : (byte)0,
            Index = (uint)index,
        });
        writer.Put(RouteConstants.AddressLocal, address.Address);
        writer.Put(RouteConstants.AddressPeer, address.Address);
    }

    private static void WriteLifetime(NetlinkWriter writer, TimeSpan? lifetime, bool deprecated)
    {
        var seconds = lifetime is { } time ? (uint)Math.Min(Math.Ceiling(time.TotalSeconds), uint.MaxValue - 1) : uint.MaxValue;
        var info = new AddressLifetime { Preferred = deprecated ? 0 : seconds, Valid = seconds };
        writer.Put(RouteConstants.AddressLifetime, System.Runtime.InteropServices.MemoryMarshal.AsBytes(new ReadOnlySpan<AddressLifetime>(in info)));
    }
}
