using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary>Shell commands that add a host's needs to its firewall, now and for later boots. They take no rule away.</summary>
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
        Firewalld => ForFirewalld(needs),
        Ufw => ForUfw(needs),
        Nftables => ForNftables(needs),
        _ => InWords(needs),
    };

    private static bool IsIpv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;

    private static IEnumerable<string> ForFirewalld(HostNeeds needs)
    {
        const string add = "firewall-cmd --permanent";
        if (needs.Untracked.Count > 0)
            yield return "command -v iptables >/dev/null || { echo 'Install iptables, or firewalld skips a rule.' >&2; exit 1; }";
        List<string> admitted =
        [
            .. needs.Ports.Select(port => $"--add-port={port.Number}/{port.Protocol}"),
            .. needs.TracksFtp ? ["--add-service=ftp"] : Array.Empty<string>(),
        ];
        if (admitted.Count > 0)
            yield return $"{add} {string.Join(' ', admitted)}";
        foreach (var (protocol, director) in needs.Tunnels)
        {
            var rule = $"rule family={Family(director)} source address={director} protocol value={protocol} accept";
            yield return $"{add} --add-rich-rule='{rule}'";
        }

        foreach (var vip in needs.Untracked)
            yield return $"{add} --direct --add-rule {Family(vip)} raw PREROUTING 0 -d {vip} -j CT --notrack";
        yield return "firewall-cmd --reload";
        if (needs.Untracked.Count > 0)
            yield return "firewall-cmd --state";

        static string Family(IPAddress address) => IsIpv6(address) ? "ipv6" : "ipv4";
    }

    /// <summary>ufw's own commands know neither SCTP, nor IP-in-IP, nor the table raw.</summary>
    private static IEnumerable<string> ForUfw(HostNeeds needs)
    {
        List<(bool IsIpv6, string Table, string Rule)> rules =
        [
            .. needs.Untracked.Select(vip => (IsIpv6(vip), "raw", $"PREROUTING -d {vip} -j CT --notrack")),
            .. needs.Tunnels.Select(one => Accept(IsIpv6(one.Director), $"-s {one.Director} -p {one.IpProtocol}")),
            .. needs.Ports.Where(port => port.Protocol == "sctp")
                .SelectMany(port => ((bool[])[false, true]).Select(isIpv6 => Accept(isIpv6, $"-p sctp --dport {port.Number}"))),
        ];
        foreach (var port in needs.Ports.Where(port => port.Protocol != "sctp"))
            yield return $"ufw allow {port.Number}/{port.Protocol}";
        foreach (var (isIpv6, table, rule) in rules)
        {
            var file = isIpv6 ? "/etc/ufw/before6.rules" : "/etc/ufw/before.rules";
            yield return $"grep -qxF -- '-A {rule}' {file} ||";
            yield return $"  printf '\\n*{table}\\n-A {rule}\\nCOMMIT\\n' >> {file}";
        }

        if (rules.Count > 0)
            yield return "ufw reload";
        if (needs.TracksFtp)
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
        foreach (var port in needs.Ports)
            yield return $"{accept} {port.Protocol} dport {port.Number} accept";
        foreach (var (protocol, director) in needs.Tunnels)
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
        if (needs.TracksFtp)
            yield return "# FTP's transfers also need the connection tracking helper ftp on TCP port 21.";

        static string Family(IPAddress address) => IsIpv6(address) ? "ip6" : "ip";
    }

    private static IEnumerable<string> InWords(HostNeeds needs)
    {
        List<string> admitted =
        [
            .. needs.Ports.Select(port => $"{port.Number}/{port.Protocol}"),
            .. needs.Tunnels.Select(one => $"IP protocol {one.IpProtocol} from {one.Director}"),
        ];
        if (admitted.Count > 0)
            yield return $"# A firewall must admit {string.Join(", ", admitted)}.";
        if (needs.Untracked.Count > 0)
            yield return $"# It must not track the connections to {string.Join(", ", needs.Untracked)}.";
    }
}
