using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Copies of VIPs that only make the host accept packets. The accept device stays down: its addresses are local all the same, and
/// routing daemons neither announce them nor prefer them to the VIP. Their prefix is one bit short: among connected routes with one
/// prefix, FRR 8 deletes the newest whichever address was removed, even from a device that is down.
/// </summary>
internal static class SilentVips
{
    public static InterfaceAddress On(string device, IPAddress vip) =>
        new(device, vip, (vip.GetAddressBytes().Length * 8) - (device == BgpRouting.AcceptDevice ? 1 : 0));

    public static void KeepDevice(IKernel kernel)
    {
        // Two adjacent VIPs share that prefix, and removing the first must not remove the second.
        const string Promote = $"net/ipv4/conf/{BgpRouting.AcceptDevice}/promote_secondaries";
        // 0.3.0 kept the device up, and going down takes its IPv6 addresses.
        var copies = kernel.Links.List().Any(link => link is { Name: BgpRouting.AcceptDevice, Up: true }) ? Copies(kernel) : [];
        kernel.Links.KeepDummy(BgpRouting.AcceptDevice, up: false);
        kernel.Addresses.SetAll(copies);
        if (kernel.Settings.Read(Promote) == "0")
            kernel.Settings.Write(Promote, "1");
    }

    private static List<AddressSetting> Copies(IKernel kernel) =>
    [
        .. from copy in kernel.Addresses.ListWithLifetimes()
           where copy.Address is { Interface: BgpRouting.AcceptDevice, PrefixLength: 127 } && copy.Lifetime != TimeSpan.Zero
           select new AddressSetting(copy.Address, copy.Lifetime) { NoPrefixRoute = true, Deprecated = copy.Lifetime is not null },
    ];
}
