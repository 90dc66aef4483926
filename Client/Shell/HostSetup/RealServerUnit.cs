using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary>Shell commands that install the unit which does at each boot what an agent would do on a real server.</summary>
internal static class RealServerUnit
{
    private const string Name = "lvs-real-server";

    /// <summary>udev applies this folder to each new device, and would overwrite a value that only the unit has set.</summary>
    private const string SysctlFile = $"/etc/sysctl.d/90-{Name}.conf";

    public static IEnumerable<string> Lines(List<(IPAddress Vip, string Device)> vips) => vips.Count == 0 ? [] :
    [
        .. Sysctls(vips) is [_, ..] sysctls ? [$"cat > {SysctlFile} <<'EOF'", .. sysctls, "EOF"] : Array.Empty<string>(),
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

    private static bool HasTunnel(List<(IPAddress Vip, string Device)> vips) => vips.Exists(one => one.Device == HostNeeds.TunnelDevice);

    private static List<string> Sysctls(List<(IPAddress Vip, string Device)> vips)
    {
        var sysctls = new List<string>();
        if (vips.Exists(one => one.Vip.AddressFamily == AddressFamily.InterNetwork))
            sysctls.AddRange("net.ipv4.conf.all.arp_ignore = 1", "net.ipv4.conf.all.arp_announce = 2");

        // The route back to the clients leaves through another device, so a strict reverse-path filter would drop them.
        if (HasTunnel(vips))
            sysctls.Add($"net.ipv4.conf.{HostNeeds.TunnelDevice}.rp_filter = 2");
        return sysctls;
    }

    /// <summary>ARP is turned off before a VIP is added, so that the server never draws the clients away from the director.</summary>
    private static IEnumerable<string> Steps(List<(IPAddress Vip, string Device)> vips)
    {
        if (HasTunnel(vips))
            yield return "modprobe ipip";
        if (Sysctls(vips).Count > 0)
            yield return $"sysctl -p {SysctlFile}";
        if (HasTunnel(vips))
            yield return $"ip link set {HostNeeds.TunnelDevice} up";
        foreach (var (vip, device) in vips)
        {
            yield return vip.AddressFamily == AddressFamily.InterNetwork
                ? $"ip address replace {vip}/32 dev {device}"
                : $"ip address replace {vip}/128 dev {device} nodad preferred_lft 0";
        }
    }
}
