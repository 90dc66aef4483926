using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary>Shell commands that add a host's needs to its firewall, now and for later boots. They take no rule away.</summary>
/// <remarks>None reloads the firewall, because that drops the rules that other programs have added while it ran.</remarks>
internal static class FirewallLines
{
    public const string Firewalld = "firewalld";
    public const string Ufw = "ufw";
    public const string Nftables = "nftables";
    public const string None = "none";

    private const string NftFile = "/etc/clusterportal.nft";

    /// <summary>The firewall that this machine starts at boot.</summary>
    public static string OfThisMachine()
    {
        if (IsEnabled("firewalld.service"))
            return Firewalld;
        const string ufwSettings = "/etc/ufw/ufw.conf";
        if (File.Exists(ufwSettings) && File.ReadLines(ufwSettings).Contains("ENABLED=yes", StringComparer.Ordinal))
            return Ufw;
        return IsEnabled("nftables.service") ? Nftables : None;

        static bool IsEnabled(string unit) =>
            Array.Exists(["multi-user", "sysinit"], target => Path.Exists($"/etc/systemd/system/{target}.target.wants/{unit}"));
    }

    public static IEnumerable<string> Of(string firewall, HostNeeds needs) => firewall switch
    {
        Firewalld => FirewalldLines.Of(needs),
        Ufw => ForUfw(needs),
        Nftables => ForNftables(needs),
        _ => InWords(needs),
    };

    private static IEnumerable<(int Number, string Protocol)> PortsOf(HostNeeds needs) =>
        needs.Ports.Select(port => (port.Number, port.Protocol)).Distinct();

    private static IEnumerable<(int IpProtocol, IPAddress Director)> TunnelsOf(HostNeeds needs) =>
        needs.Tunnels.Select(one => (one.IpProtocol, one.Director)).Distinct();

    private static bool IsIpv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>ufw's own commands know neither SCTP, nor IP-in-IP, nor the table raw.</summary>
    private static IEnumerable<string> ForUfw(HostNeeds needs)
    {
        List<(bool IsIpv6, string Table, string Rule)> rules =
        [
            .. needs.Untracked.Select(vip => (IsIpv6(vip), "raw", $"PREROUTING -d {vip} -j CT --notrack")),
            .. TunnelsOf(needs).Select(one => Accept(IsIpv6(one.Director), $"-s {one.Director} -p {one.IpProtocol}")),
            .. PortsOf(needs).Where(port => port.Protocol == "sctp")
                .SelectMany(port => ((bool[])[false, true]).Select(isIpv6 => Accept(isIpv6, $"-p sctp --dport {port.Number}"))),
        ];
        foreach (var port in PortsOf(needs).Where(port => port.Protocol != "sctp"))
            yield return $"ufw allow {port.Number}/{port.Protocol}";
        foreach (var (isIpv6, table, rule) in rules)
        {
            var file = isIpv6 ? "/etc/ufw/before6.rules" : "/etc/ufw/before.rules";
            yield return $"grep -qxF -- '-A {rule}' {file} ||";
            yield return $"  printf '\\n*{table}\\n-A {rule}\\nCOMMIT\\n' >> {file}";
            var tool = $"{(isIpv6 ? "ip6tables" : "iptables")} -t {table}";
            yield return $"if {tool} -S {rule.Split(' ')[0]} >/dev/null 2>&1; then"; // ufw's chains exist only while it is active
            yield return $"  {tool} -C {rule} 2>/dev/null ||";
            yield return $"    {tool} -A {rule}";
            yield return "fi";
        }

        if (needs.Ftp.Count > 0)
            yield return "# FTP's transfers also need the connection tracking helper ftp on TCP port 21.";

        static (bool, string, string) Accept(bool isIpv6, string match) =>
            (isIpv6, "filter", $"{(isIpv6 ? "ufw6" : "ufw")}-before-input {match} -j ACCEPT");
    }

    /// <summary>An accept in a table of its own would not overrule the administrator's drop, so the rules join that chain.</summary>
    private static IEnumerable<string> ForNftables(HostNeeds needs)
    {
        const string accept = "insert rule inet filter input";
        const string untracked = "inet lvs_untracked";
        yield return "# This adds to the chain \"input\" of the table \"inet filter\". Change those names if yours differ.";
        yield return $"cat > {NftFile} <<'EOF'";
        foreach (var port in PortsOf(needs))
            yield return $"{accept} {port.Protocol} dport {port.Number} accept";
        foreach (var (protocol, director) in TunnelsOf(needs))
            yield return $"{accept} {Family(director)} saddr {director} meta l4proto {protocol} accept";
        if (needs.Untracked.Count > 0)
        {
            yield return $"add table {untracked}";
            yield return $"add chain {untracked} prerouting {{ type filter hook prerouting priority raw; }}";
            yield return $"flush chain {untracked} prerouting";
        }

        foreach (var vip in needs.Untracked)
        {
            yield return $"add rule {untracked} prerouting {Family(vip)} daddr {vip} notrack";
            yield return $"{accept} {Family(vip)} daddr {vip} meta l4proto {(IsIpv6(vip) ? "ipv6-icmp" : "icmp")} accept";
        }

        yield return "EOF";
        yield return $"nft -f {NftFile}";
        yield return "rules=/etc/sysconfig/nftables.conf; [ -e $rules ] || rules=/etc/nftables.conf";
        yield return $"grep -qF {NftFile} $rules || printf '\\ninclude \"{NftFile}\"\\n' >> $rules";
        if (needs.Ftp.Count > 0)
            yield return "# FTP's transfers also need the connection tracking helper ftp on TCP port 21.";

        static string Family(IPAddress address) => IsIpv6(address) ? "ip6" : "ip";
    }

    private static IEnumerable<string> InWords(HostNeeds needs)
    {
        List<string> admitted =
        [
            .. PortsOf(needs).Select(port => $"{port.Number}/{port.Protocol}"),
            .. TunnelsOf(needs).Select(one => $"IP protocol {one.IpProtocol} from {one.Director}"),
        ];
        if (admitted.Count > 0)
            yield return $"# A firewall must admit {string.Join(", ", admitted)}.";
        if (needs.Untracked.Count > 0)
            yield return $"# It must not track the connections to {string.Join(", ", needs.Untracked)}.";
    }
}
