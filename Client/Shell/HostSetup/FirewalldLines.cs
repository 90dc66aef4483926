using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary>Shell commands that add each of a host's needs to the running firewalld, and then to its permanent configuration.</summary>
internal static class FirewalldLines
{
    /// <summary>An interface without a zone belongs to the default zone.</summary>
    private static readonly string[] Functions =
    [
        "add() { firewall-cmd \"$@\"; firewall-cmd --permanent \"$@\"; }",
        "zone_of() { firewall-cmd --get-zone-of-interface=\"$1\" 2>/dev/null || firewall-cmd --get-default-zone; }",
        "interface_to() { ip -o \"$1\" route show match \"$2\" | sort -t/ -k2,2n | sed -n '$s/.* dev \\([^ ]*\\).*/\\1/p'; }",
    ];

    public static IEnumerable<string> Of(HostNeeds needs)
    {
        if (needs.Untracked.Count > 0)
            yield return "command -v iptables >/dev/null || { echo 'Install iptables, or firewalld skips a rule.' >&2; exit 1; }";
        foreach (var function in Functions)
            yield return function;
        List<(Ingress Ingress, string Option)> admitted =
        [
            .. needs.Ports.Select(port => (port.Ingress, $"--add-port={port.Number}/{port.Protocol}")),
            .. needs.Ftp.Select(ingress => (ingress, "--add-service=ftp")),
            .. needs.Tunnels.Select(one => (one.Ingress, $"--add-rich-rule='{TunnelRule(one.IpProtocol, one.Director)}'")),
        ];
        foreach (var options in admitted.GroupBy(one => InterfaceOf(one.Ingress), one => one.Option, StringComparer.Ordinal))
        {
            yield return $"zone=$(zone_of {options.Key})";
            // firewall-cmd takes only one kind of option in a call.
            foreach (var kind in options.Distinct(StringComparer.Ordinal).GroupBy(option => option.Split('=')[0], StringComparer.Ordinal))
                yield return $"add --zone=\"$zone\" {string.Join(' ', kind)}";
        }

        foreach (var vip in needs.Untracked)
            yield return $"add --direct --add-rule {Family(vip)} raw PREROUTING 0 -d {vip} -j CT --notrack";
    }

    private static string InterfaceOf(Ingress ingress)
    {
        if (ingress.Interface is { } name)
            return $"'{name.Replace("'", @"'\''", StringComparison.Ordinal)}'";
        var address = ingress.Address ?? "default";
        return $"\"$(interface_to {(address.Contains(':', StringComparison.Ordinal) ? "-6" : "-4")} {address})\"";
    }

    private static string TunnelRule(int protocol, IPAddress director) =>
        $"rule family={Family(director)} source address={director} protocol value={protocol} accept";

    private static string Family(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? "ipv6" : "ipv4";
}
