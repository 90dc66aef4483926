using System.Net;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>
/// Two directors, perhaps a third member, and a web server that the cluster does not know about. Heartbeats have their own network.
/// Each method that causes a fault returns what ends it.
/// </summary>
internal sealed class TruthCluster : AgentCluster
{
    public const int DeadtimeMs = 3_000;

    public TruthCluster(int nodes, bool ipv6, bool hasCheck, bool? moves = null)
        : base(nodes)
    {
        (IsIPv6, HasCheck, Vip) = (ipv6, hasCheck, ipv6 ? IPAddress.Parse("fd88::50") : AgentCluster.Vip);
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(PathOf("www")).FullName, "index.html"), "served\n");
        for (var host = 1; ipv6 && host <= Network.Client; host++)
            Run(host, $"ip address add fd88::{host}/64 dev eth0 nodad");
        StartServer(1);
        StartServer(2);
        StartAll(new ClusterTopology
        {
            Name = "truth",
            Timing = new() { KeepaliveMs = 500, WarntimeMs = 2_000, DeadtimeMs = DeadtimeMs, InitdeadMs = 30_000 },
            Quorum = nodes == 2 ? new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } : new(),
            Nodes = [.. Network.Hosts.Select(NodeOf)],
            Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
            Groups =
            [
                new Group
                {
                    Name = "web",
                    Resources = [new IpResource { Name = "vip", Address = Vip.ToString(), Interface = "eth0" }],
                    MoveWhenNotServed = moves,
                    Failback = moves == true ? new() { Mode = FailbackMode.On } : null,
                    ClientCheck = hasCheck
                        ? new() { Type = CheckType.Negotiate, Service = "http", Request = "/", Receive = "served" } : null,
                },
            ],
        });
    }

    public new IPAddress Vip { get; }

    public bool IsIPv6 { get; }

    public bool HasCheck { get; }

    /// <value>As of the last <see cref="WaitUntilServed"/>.</value>
    public new int Owner { get; private set; }

    /// <value>The observers, then the client.</value>
    public IEnumerable<int> Others => Enumerable.Range(1, Network.Client).Where(host => host != Owner);

    public string Ip => IsIPv6 ? "ip6" : "ip";

    public string Icmp => IsIPv6 ? "icmpv6" : "icmp";

    /// <value>The hosts' own addresses, without the VIP.</value>
    public string Clients => IsIPv6 ? "fd88::/124" : "10.88.0.0/28";

    public string Unused => AddressOf(99);

    public string AddressOf(int host) => IsIPv6 ? $"fd88::{host}" : $"10.88.0.{host}";

    /// <summary>What an operator reads on the last node, without a portal; empty if the agent does not answer.</summary>
    public string Status() => Ask(Network.Client - 1, new ControlRequest("status") { AskPeers = true });

    /// <summary>Until every observer gets answers.</summary>
    public void WaitUntilServed() => Until(() =>
    {
        Owner = Network.Hosts.FirstOrDefault(host => TryReport(host)?.Addresses.Any(vip => vip.Set) == true);
        return Owner > 0 && Others.SkipLast(1).All(host => TryReport(host)?.Observations is [_, ..] seen
            && seen.All(one => one.State == Shared.Contracts.ObservationState.Answered));
    }, "not every observer gets answers");

    public void ForgetNeighbours()
    {
        for (var host = 1; host <= Network.Client; host++)
            Run(host, "ip neighbour flush dev eth0");
    }

    public Action Shell(int host, string begin, string end)
    {
        Run(host, begin);
        return () => Run(host, end);
    }

    public Action Filter(int host, string family, string hook, string rule) => Shell(host,
        $"nft 'add table {family} fault; add chain {family} fault c {{ type filter hook {hook} priority 0; }}; "
            + $"add rule {family} fault c {rule}'",
        $"nft delete table {family} fault");

    public Action Route(int host, string route) => Shell(host, $"ip route add {route}", $"ip route del {route}");

    public Action Detach(int host)
    {
        // The port is a Linux interface, which would go on sending its own router solicitations.
        Tool.InNamespace(Network.Switch, $"echo 1 >/proc/sys/net/ipv6/conf/n{host}e0/disable_ipv6");
        Network.Detach(host, network: 0);
        return () => Tool.Ip(Network.Switch, $"link set n{host}e0 master br0");
    }

    /// <summary>The hosts get entries for these addresses with a MAC address that nobody has.</summary>
    public Action Mislead(List<int> hosts, List<string> addresses) => hosts.ConvertAll(host => Shell(host,
            string.Join("; ",
                addresses.Select(address => $"ip neighbour replace {address} lladdr 02:88:00:00:00:99 dev eth0 nud permanent")),
            string.Join("; ", addresses.Select(address => $"ip neighbour del {address} dev eth0"))))
        .Aggregate((all, one) => all + one);

    public Action HidePage() =>
        Shell(Owner, $"mv {PathOf("www/index.html")} {PathOf("hidden")}", $"mv {PathOf("hidden")} {PathOf("www/index.html")}");

    public Action StopServer()
    {
        var host = Owner;
        Run(host, $"kill {ServerOn(host)}");
        return () => StartServer(host);
    }

    public Action HangServer(bool fillQueue)
    {
        var end = Shell(Owner, $"kill -STOP {ServerOn(Owner)}", $"kill -CONT {ServerOn(Owner)}");
        if (fillQueue)
            Run(Network.Client, $"timeout 0.5 bash -c 'for i in $(seq 32); do exec {{fd}}<>/dev/tcp/{Vip}/80; done' || true");
        return end;
    }

    private string ServerOn(int host) => $"$(cat {PathOf($"server{host}")})";

    private void StartServer(int host)
    {
        Run(host, $"busybox httpd -f -p 80 -h {PathOf("www")} >/dev/null 2>&1 </dev/null & echo $! >{PathOf($"server{host}")}");
        Wait.Until(() => Run(host, "ss -Hltn").Contains(":80 ", StringComparison.Ordinal), "the web server listens");
    }
}
