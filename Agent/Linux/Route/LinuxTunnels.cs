using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>The kernel's own tunnel devices (rtnetlink).</summary>
internal sealed class LinuxTunnels(NetlinkClient route, LinuxLinks links) : ITunnels
{
    public bool IsOpen(TunnelEnd end) => links.List().Any(l => l.Name == end.Device && l.Up) && (end.GuePort == 0 || FouPorts.IsOpen(end.GuePort));

    public void Open(TunnelEnd end)
    {
        var asked = $"open the tunnel device {end.Device}";
        // The device comes with its module, which asking for one of the kind loads: it is there already then.
        var answer = route.Request((request, sequence) => LinkMessage.WriteCreate(request, sequence, end.Device, end.Kind), asked);
        if (answer.Errno != Errno.Exists)
            answer.OrThrow(asked);
        Set(end.Device, up: true, asked);
        if (end.GuePort != 0)
            FouPorts.Open(end);
    }

    public void Close(TunnelEnd end)
    {
        if (links.List().Any(l => l.Name == end.Device && l.Up))
            Set(end.Device, up: false, $"close the tunnel device {end.Device}");
        if (end.GuePort != 0)
            FouPorts.Close(end);
    }

    private void Set(string device, bool up, string asked) =>
        route.Request((request, sequence) => LinkMessage.WriteUp(request, sequence, device, up), asked).OrThrow(asked);
}
