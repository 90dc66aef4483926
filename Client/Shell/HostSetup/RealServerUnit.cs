using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary>Shell commands that install the unit which does at each boot what an agent would do on a real server.</summary>
internal static class RealServerUnit
{
    private const string Name = "lvs-real-server";

    public static IEnumerable<string> Lines(List<(IPAddress Vip, string Device)> vips) => vips.Count == 0 ? [] :
    [
        $"cat > /etc/systemd/system/{Name}.service <<'EOF'",
        "[Unit]",
        "Description=Answer for the VIP as an LVS real server",
        "After=network.target",
        "[Service]",
        "Type=oneshot",
        "RemainAfterExit=yes",
        .. Steps(vips).Select(step => "ExecStart=" + step),
        "[Install]",
        "WantedBy=multi-user.target",
        "EOF",
        "systemctl daemon-reload",
        $"systemctl enable {Name}",
        $"systemctl restart {Name}",
    ];

    /// <summary>ARP is turned off before a VIP is added, so that the server never draws the clients away from the director.</summary>
    private static IEnumerable<string> Steps(List<(IPAddress Vip, string Device)> vips)
    {
        if (vips.Exists(one => one.Vip.AddressFamily == AddressFamily.InterNetwork))
            yield return "sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2";
        if (vips.Exists(one => one.Device == HostNeeds.TunnelDevice))
        {
            yield return "modprobe ipip";
            // The route back to the clients leaves through another device, so a strict reverse-path filter would drop them.
            yield return $"sysctl -w net.ipv4.conf.{HostNeeds.TunnelDevice}.rp_filter=2";
            yield return $"ip link set {HostNeeds.TunnelDevice} up";
        }

        foreach (var (vip, device) in vips)
        {
            yield return vip.AddressFamily == AddressFamily.InterNetwork
                ? $"ip address replace {vip}/32 dev {device}"
                : $"ip address replace {vip}/128 dev {device} nodad preferred_lft 0";
        }
    }
}
