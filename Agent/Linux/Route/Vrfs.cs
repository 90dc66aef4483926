using System.Net;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>Virtual routing and forwarding domains (Documentation/networking/vrf.rst).</summary>
public static class Vrfs
{
    private const ushort LinkMaster = 10; // linux/if_link.h IFLA_MASTER

    /// <summary>The VRF device that has this local address. Null: the default VRF has it, or no interface does.</summary>
    /// <exception cref="KernelException">The kernel does not list its links or addresses.</exception>
    public static string? Of(IPAddress address)
    {
        // A dump can wait for the kernel's network lock, so hosts without the driver are not asked.
        if (!Directory.Exists("/proc/sys/net/vrf") && !Directory.Exists("/sys/module/vrf"))
            return null;
        using var route = new NetlinkClient(NetlinkConstants.Route);
        var devices = route.Collect(LinkMessage.WriteDump, Read, "list links");
        var vrfs = route.Collect(AddressMessage.WriteDump, AddressMessage.Read, "list addresses")
            .Where(own => own.Address.Equals(address))
            .Select(own => devices.Find(device => device.Index == own.Index))
            .Select(holder => devices.Find(device => device.IsVrf && (device == holder || device.Index == holder?.Master))?.Name)
            .ToList();
        return vrfs.Contains(null) ? null : vrfs.FirstOrDefault();
    }

    private static unsafe Device? Read(NetlinkMessage message)
    {
        if (LinkMessage.Read(message) is not { } link)
            return null;
        var (master, isVrf) = (0, false);
        foreach (var attribute in message.Attributes(sizeof(LinkHeader)))
        {
            if (attribute.Type == LinkMaster)
                master = attribute.Read<int>();
            if (attribute.Type != RouteConstants.LinkInfo)
                continue;
            foreach (var part in attribute.Nested)
                isVrf |= part.Type == RouteConstants.LinkKind && part.Text == "vrf";
        }

        return new Device(link.Index, link.Name, master, isVrf);
    }

    private sealed record Device(int Index, string Name, int Master, bool IsVrf);
}
