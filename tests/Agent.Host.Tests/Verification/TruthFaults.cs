using System.Diagnostics;
using System.Net;
using static ClusterPortal.Agent.Host.Tests.Verification.TruthCluster;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>What keeps clients from their page.</summary>
internal static class TruthFaults
{
    /// <param name="pick">Chooses the details.</param>
    public static List<TruthDraw> All(Func<string[], string> pick) =>
    [
        .. OfFilters(pick(["prerouting", "input"]), pick(["output", "postrouting"]), pick(["drop", "reject", "reject with tcp reset"])),
        .. OfRoutes(pick(["blackhole", "unreachable", "prohibit"])), .. OfLinks(), .. OfServers(),
    ];

    private static TruthDraw[] OfFilters(string inHook, string outHook, string refusal) =>
    [
        new($"nftables drops packets to the VIP in {inHook}", Sight.Ping,
            c => c.Filter(c.Owner, "inet", inHook, $"{c.Ip} daddr {c.Vip} drop")),
        new($"nftables drops packets from the VIP in {outHook}", Sight.Ping,
            c => c.Filter(c.Owner, "inet", outHook, $"{c.Ip} saddr {c.Vip} drop")),
        new($"nftables has \"{refusal}\" for the port", Sight.Port, c => c.Input(c.Owner, $"iif eth0 tcp dport 80 {refusal}")),
        new("nftables drops the replies' data", Sight.Request,
            c => c.Filter(c.Owner, "inet", "output", "oif eth0 tcp sport 80 tcp flags psh drop")),
        new("nftables rewrites the port", Sight.Port,
            c => c.Filter(c.Owner, "inet", "prerouting", "iif eth0 tcp dport 80 tcp dport set 81")),
        new("a stale DNAT rule", Sight.Port,
            c => c.Filter(c.Owner, c.Ip, "prerouting", $"iif eth0 tcp dport 80 dnat to {c.AddressOf(89)}", "nat")),
        new("large replies are lost", Sight.Hints,
            c => c.Filter(c.Owner, "inet", outHook, "oif eth0 tcp sport 80 meta length gt 600 drop")),
        new("a firewall on the owner", Sight.Port, c => c.Firewall(c.Owner)),
        new("a firewall on both directors, then stop and start", Sight.Port, c => StopAndStart(c, OnEach([1, 2], c.Firewall))),
        new("a firewall on the standby, then the owner loses power", Sight.Hints, c => c.Firewall(c.Standby) + c.PowerOff(c.Owner)),
    ];

    private static TruthDraw[] OfRoutes(string type) =>
    [
        new("the owner loses its default route", Sight.Hints,
            c => c.Shell(c.Owner, $"ip route del default via {c.AddressOf(Router)}", $"ip route add default via {c.AddressOf(Router)}")),
        new($"the owner has a route of type {type} to the clients", Sight.Hints, c => c.Route(c.Owner, $"{type} {c.Clients}")),
        new($"the owner has routes of type {type} to clients and neighbours", Sight.Ping,
            c => c.Route(c.Owner, $"{type} {c.Clients}") + c.Route(c.Owner, $"{type} {c.Neighbours}")),
        new("the owner routes the clients to a dead gateway", Sight.Hints, c => c.Route(c.Owner, $"{c.Clients} via {c.AddressOf(89)}")),
        new("the owner routes the clients to its other network", Sight.Hints, c => c.Route(c.Owner, $"{c.Clients} dev eth1")),
        new("a routing rule silences the VIP", Sight.Ping, c => c.Shell(c.Owner,
            $"ip -{(c.Site.IsIPv6 ? 6 : 4)} rule add pref 5 from {c.Vip} prohibit", $"ip -{(c.Site.IsIPv6 ? 6 : 4)} rule del pref 5")),
    ];

    private static TruthDraw[] OfLinks() =>
    [
        new("the owner's interface receives nothing", Sight.Arp, c => c.Filter(c.Owner, "netdev", "ingress device eth0", "drop")),
        new("the owner's interface sends nothing", Sight.Arp, c => c.Filter(c.Owner, "netdev", "egress device eth0", "drop")),
        new("the switch loses the frames of the owner's port", Sight.Arp, c => c.Detach(c.Owner)),
        new("the owner's switch port has MTU 1400, and / is a redirect", Sight.Hints,
            c => c.Web.Adopt(new(Root: HttpStatusCode.Found)) + DropOnCable(c, "meta length gt 1400")),
        new("the owner's cable loses 40 % each way", Sight.Hints, c => DropOnCable(c, "numgen random mod 100 lt 40")) { LeadSeconds = 10 },
        new("a sysctl makes the owner ignore ARP", Sight.Arp, IgnoreArp) { Fits = site => !site.IsIPv6 },
        new("all hosts have a stale neighbour entry for the VIP", Sight.Ping,
            c => OnEach(c.Network.Hosts, host => c.Mislead(host, $"{c.Vip}"))),
        new("the owner has stale neighbour entries", Sight.Ping,
            c => OnEach(c.Network.Hosts.Except([c.Owner]), host => c.Mislead(c.Owner, c.AddressOf(host)))),
        new("the router alone has a stale neighbour entry", Sight.Nothing, c => c.Mislead(Router, $"{c.Vip}")),
    ];

    private static TruthDraw[] OfServers() =>
    [
        new("HAProxy is stopped", Sight.Port, c => c.StopProxy(c.Owner)),
        new("HAProxy hangs", Sight.Request, c => c.HangProxy(c.Owner)),
        new("HAProxy's accept queue is full", Sight.Port, FillQueue),
        new("the frontend on port 80 is gone", Sight.Port, c => c.TellProxy(c.Owner, "disable frontend web", "enable frontend web")),
        new("an ACL answers 403 to everything", Sight.Hints, c => c.ProxyRule(c.Owner, "deny")),
        new("the owner cannot reach the web server", Sight.Page, c => c.Route(c.Owner, $"unreachable {c.AddressOf(WebHost)}")),
        new("the web server is down", Sight.Page, c => c.Input(WebHost, "tcp dport 80 reject with tcp reset")),
        new("the web server answers 503, then stop and start", Sight.Page,
            c => StopAndStart(c, c.Web.Adopt(new(Root: HttpStatusCode.ServiceUnavailable, Page: HttpStatusCode.ServiceUnavailable)))),
        new("the web server has lost its pages", Sight.Hints,
            c => c.Web.Adopt(new(Root: HttpStatusCode.NotFound, Page: HttpStatusCode.NotFound))),
    ];

    private static Action DropOnCable(TruthCluster c, string frames) =>
        c.Filter(0, "bridge", "forward", $"iifname n{c.Owner}e0 {frames} drop; oifname n{c.Owner}e0 {frames} drop");

    private static Action FillQueue(TruthCluster c)
    {
        var end = c.HangProxy(c.Owner);
        c.Run(WebHost, $"timeout 1 bash -c 'for i in $(seq 500); do exec {{fd}}<>/dev/tcp/{c.Vip}/80; done' || true");
        return end;
    }

    private static Action IgnoreArp(TruthCluster c)
    {
        // Only a router without a cached MAC address feels this. It stays one: it learns only from replies to itself.
        var end = c.Sysctl(c.Owner, "ipv4/conf/eth0/arp_ignore", 8) + c.Filter(Router, "arp", "input",
            $"arp saddr ip {c.Vip} arp operation . arp daddr ip != {{ reply . {c.AddressOf(Router)} }} drop");
        c.Run(Router, "ip neighbour flush dev eth0");
        return end;
    }

    /// <summary>What an operator tries at the alarm, or when users have called.</summary>
    private static Action StopAndStart(TruthCluster c, Action end)
    {
        var waiting = Stopwatch.StartNew();
        Wait.Until(() => c.Status().Contains("critical:", StringComparison.Ordinal) || waiting.Elapsed.TotalSeconds > 17, c.Status,
            pauseMs: 500);
        c.Command(c.Reader, $"stop {c.Topology.Groups[0].Name} --allow stop --no-wait");
        Wait.Until(() => c.Holders() is [], c.Status, pauseMs: 200);
        c.Command(c.Reader, $"start {c.Topology.Groups[0].Name} --no-wait");
        Wait.Until(() => c.Holders() is [_], c.Status, pauseMs: 200);
        return end;
    }
}
