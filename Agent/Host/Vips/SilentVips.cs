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
        kernel.Links.KeepDummy(BgpRouting.AcceptDevice, up: false);
        if (kernel.Settings.Read(Promote) == "0")
            kernel.Settings.Write(Promote, "1");
    }
}
