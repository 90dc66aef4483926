namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

/// <summary>Seeded keepalived.conf text: valid lines, and the slips that keepalived logs and survives. Shared with the lab.</summary>
internal sealed class KeepalivedGenerator(int seed)
{
    private static readonly int Shift = int.Parse(Environment.GetEnvironmentVariable("PORTAL_SEED") ?? "1", provider: null) * 100_000;

    private readonly Random _random = new(Shift + seed);

    /// <summary>A whole file for a host with eth0 and eth1.</summary>
    public string File() => string.Join('\n',
        Block("global_defs",
            Some("router_id lb1", "vrrp_version 3", "lvs_sync_daemon eth1 id 7 ttl 2", "vrrp_garp_interval 0", "lvs_flush",
            "notification_email { ops@example.net }", "lvs_timeouts tcp 900", "smtp_conect_timeout 3")
            .Append("script_user root\nenable_script_security")),
        Block("vrrp_script alive",
            Some("interval 2", "timeout 3", "weight -20", "fall 3", "rise 0", "init_fail").Append("script \"/bin/sh -c 'exit 0' x#y\"")),
        Instance(1), Instance(2), One("", "", Block("vrrp_sync_group both", [Block("group", ["VI_1", "VI_2", One("", "", "VI_9")])])),
        Service(1, checks: true), Service(2, checks: true), "");

    /// <param name="number">Up to 250; services of different numbers never meet.</param>
    public string Service(int number, bool checks)
    {
        var ipv6 = _random.Next(5) == 0;
        var vip = ipv6 ? $"2001:db8:{number}::1" : $"198.18.{number}.1";
        var members = Block($"virtual_server_group g{number}",
            [One($"{vip}-3 80", $"{vip} 80", ipv6 ? $"{vip}0/127 80" : $"{vip}6/30 80"), .. Some($"{vip} 443", $"fwmark {number}")]);
        var head = One($"{vip} 80", $"{vip} 80", $"{vip} 0", $"fwmark {number}", $"group g{number}");
        string Server(int host) => ipv6 ? $"2001:db8::{host}" : $"203.0.113.{host}";
        var settings = Some(
            One("lb_algo rr", "lvs_sched wrr", "lb_algo sh\nsh-port", "lvs_sched mh\nmh-fallback", "sh-port\nlb_algo sh", "lb_algo best"),
            One("lb_kind DR", "lvs_method NAT", "lb_kind TUN", "lvs_method TUN type gue port 6080 csum",
                "lvs_method TUN type gre", "lb_kind dr"),
            One("persistence_timeout 50", "persistence_timeout", "persistence_timeout 0"),
            One("", "ops", "flag-3", "weight 4", "nat_mask 255.255.255.0", "inhibit_on_failure", $"sorry_server {Server(9)} 80"),
            One("", "", ipv6 ? "persistence_granularity 64" : "persistence_granularity 255.255.255.0"), "delay_loop 6");
        var servers = Enumerable.Range(1, _random.Next(1, 4))
            .Select(host => Block($"real_server {Server(host)} {One("80", "80", "8080", "0")}",
            Some(host == 1 ? "weight 2" : One("weight 0", "weight 7", "weight x", "weight 3x"),
                One("", "uthreshold 100", "uthreshold 100\nlthreshold 50"),
                One("", "", "lvs_method DR", "lvs_method NAT"), checks ? Check() : "")));
        return (head.StartsWith("group", StringComparison.Ordinal) ? members + "\n" : "")
            + Block("virtual_server " + head,
                [.. settings, One("protocol TCP", "protocol TCP", "protocol UDP", "protocol sctp", ""), .. servers]);
    }

    private string Instance(int number) => Block($"vrrp_instance VI_{number}",
    [
        $"$NET=198.18.{number}", $"interface {One("eth0", "eth1")}", $"virtual_router_id {number}",
        .. Some(One("state MASTER", "state BACKUP", "state backup"), One("priority 150", "priority 255", "priority 0"),
            One("advert_int 1", "advert_int 0.5", "advert_int 3"), One("nopreempt", "preempt_delay 30", "preempt_delay 0"),
            "garp_master_delay 2", Block("authentication", ["auth_type PASS", "auth_pass s3cret"]),
            Block("track_script", [One("alive", "alive weight 5", "dead")]), "notify_master \"/bin/echo 'a b'\"",
            Block("virtual_routes",
                [One($"10.{number}.0.0/16 via 192.0.2.9 dev eth0", $"default via 192.0.2.9 dev eth0 table {number} metric 5",
                $"blackhole 10.{number}.0.0/16 no_track")]),
            Block("virtual_rules", [$"from ${{NET}}.1/32 table {number} preference {number}0"])),
        Block("virtual_ipaddress", [One("${NET}.1/24", "${NET}.1 dev eth1 label eth1:1", "${NET}.1/255.255.255.0"),
            .. Some("~SEQ(N, 2, 4) ${NET}.${N}/24", One("${NET}.9 ! spare", "${NET}.09", "${NET}.9 eth0"))]),
        .. Some(Block("virtual_ipaddress_excluded", [$"2001:db8:{number}::1/64"])),
    ]);

    private string Check() => One(
        Block("TCP_CHECK", Some("connect_timeout 3", "nb_get_retry 3", "retry 2").Append("connect_port 81")),
        Block(One("HTTP_GET", "SSL_GET"),
            [Block("url", Some("status_code 200 302", "regex \"a b\"").Append("path /up")), "connect_port 81"]),
        Block("MISC_CHECK", Some("misc_timeout 4", "misc_dynamic").Append("misc_path \"/bin/echo 'a b'\"")),
        Block("DNS_CHECK", Some("type A", "name example.net").Append("connect_port 53")));

    private string Block(string head, IEnumerable<string> lines) =>
        $"{head}{One(" {", " {", "{", "\n{")}\n{string.Join('\n', lines.Where(line => line.Length > 0))}\n}}";

    private string One(params string[] choices) => choices[_random.Next(choices.Length)];

    private List<string> Some(params string[] lines) => [.. lines.Where(_ => _random.Next(5) < 3)];
}
