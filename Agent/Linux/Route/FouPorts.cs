using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>Ports of UDP whose packets the kernel unpacks as GUE (generic netlink family fou, linux/fou.h).</summary>
internal static class FouPorts
{
    private const byte Add = 1; // FOU_CMD_ADD
    private const byte Delete = 2; // FOU_CMD_DEL
    private const byte Get = 3; // FOU_CMD_GET
    private const ushort Port = 1; // FOU_ATTR_PORT
    private const ushort Family = 2; // FOU_ATTR_AF
    private const ushort Type = 4; // FOU_ATTR_TYPE
    private const byte Gue = 2; // FOU_ENCAP_GUE

    private sealed record OpenPort(ushort Number);

    public static bool IsOpen(ushort port)
    {
        using var generic = new NetlinkClient(NetlinkConstants.Generic);
        return GenericNetlink.Find(generic, "fou") is { } family
            && generic.Collect((request, sequence) => Write(request, sequence, family, Get, NetlinkConstants.Dump), Read, "list the ports that receive GUE").Contains(new OpenPort(port));
    }

    public static void Open(TunnelEnd end)
    {
        if (!IsOpen(end.GuePort))
            Change(end, Add, $"receive GUE on UDP port {end.GuePort}");
    }

    public static void Close(TunnelEnd end)
    {
        if (IsOpen(end.GuePort))
            Change(end, Delete, $"receive no GUE on UDP port {end.GuePort}");
    }

    private static void Change(TunnelEnd end, byte command, string asked)
    {
        using var generic = new NetlinkClient(NetlinkConstants.Generic);
        var family = GenericNetlink.Find(generic, "fou") ?? Load(generic) ?? throw new KernelException(asked, Errno.NoEntry, "this kernel has no module fou");
        generic.Request((request, sequence) => Write(request, sequence, family, command, NetlinkConstants.Acknowledge, end), asked).OrThrow(asked);
    }

    /// <summary>Other modules are loaded when their family is asked for; fou has not told the kernel its name (no MODULE_ALIAS_GENL_FAMILY).</summary>
    private static ushort? Load(NetlinkClient generic)
    {
        KernelModules.TryLoad("fou");
        return GenericNetlink.Find(generic, "fou");
    }

    private static void Write(NetlinkRequest request, uint sequence, ushort family, byte command, ushort flags, TunnelEnd? end = null)
    {
        var writer = request.Writer();
        using (writer.Message(family, (ushort)(NetlinkConstants.Request | flags), sequence))
        {
            writer.Header(new GenericHeader { Command = command, Version = 1 });
            if (end is null)
                return;
            writer.PutNetwork(Port, end.GuePort);
            writer.Put(Family, end.Ipv6 ? RouteConstants.FamilyIPv6 : RouteConstants.FamilyIPv4);
            if (command == Add)
                writer.Put(Type, Gue);
        }
    }

    private static unsafe OpenPort? Read(NetlinkMessage message)
    {
        foreach (var attribute in message.Attributes(sizeof(GenericHeader)))
        {
            if (attribute.Type == Port)
                return new OpenPort(attribute.NetworkUInt16);
        }

        return null;
    }
}
