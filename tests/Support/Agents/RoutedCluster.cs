using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Nodes and real servers in a network each, a BIRD router with ECMP, and a client behind it. Each node's daemon runs the
/// file that routing-config prints. The observer asks every node directly, so no route can hide a second owner.
/// </summary>
public sealed class RoutedCluster : AgentCluster
{
    public const string Vip4 = "192.0.2.100";
    public const string Vip6 = "2001:db8:100::1";

    private const int Flows = 32;
    private const int Port = 8080;
    private const string StartBird = "bird -c $PWD/conf -s $PWD/bird.ctl -P $PWD/bgpd.pid";

    /// <summary>The nodes run the programs in the folder that ROUTING_DAEMONS names, or else the machine's.</summary>
    private const string DaemonPath = "PATH=$PWD:${ROUTING_DAEMONS:-/usr/lib/frr}:$PATH";

    private readonly BgpDaemon _daemon;
    private readonly TemporaryFolder _daemons = new();
    private readonly NamespaceThread _client;
    private readonly Socket[] _servers;

    public RoutedCluster(BgpDaemon daemon, int nodes = 3, int realServers = 0)
        : base(hosts: nodes + realServers + 1)
    {
        (_daemon, Observed, Nodes) = (daemon, IPAddress.Parse(Vip4), [.. Enumerable.Range(1, nodes)]);
        Tool.Run("chmod", "755", _daemons[""]); // FRR gives up root
        for (var host = 1; host < Router; host++)
            Connect(host, "eth0");
        Connect(Client, "eth1");
        // On veth, hash policy 1 gives a retransmission another path, which would hide a dead one.
        Run(Router, "cd /proc/sys/net; echo 1 | tee ipv4/ip_forward ipv6/conf/all/forwarding; "
            + "echo 55 | tee ipv?/fib_multipath_hash_fields; echo 3 | tee ipv?/fib_multipath_hash_policy; "
            + "echo 0 | tee ipv4/conf/*/send_redirects ipv4/conf/*/rp_filter");
        _client = new NamespaceThread(Network.Host(Client));
        _servers = [.. Nodes.Select(Listen)];
        Directory.CreateDirectory(_daemons["own"]);
        Wrapper = host => ["sh", "-c", "mount --bind \"$0\" \"$1\" && shift && exec \"$@\"", Home(host), _daemons["own"]];
    }

    /// <value>The hosts with a routing daemon. The real servers follow them.</value>
    public IReadOnlyList<int> Nodes { get; }

    public int Router => Client - 1;

    public int Client => Network.Client;

    /// <value>The router's BFD timing; null: no BFD. By default a busy machine cannot end a session.</value>
    public string? Bfd { get; init; } = "interval 1 s; multiplier 9;";

    /// <value>A node's daemon configuration, given the whole file that routing-config prints for it.</value>
    public Func<int, string, string> Configuration { get; init; } = (_, printed) => printed;

    /// <value>The agent that prints that file.</value>
    public string Printer { get; init; } = string.Join(' ', AgentProgram.Command);

    /// <value>More of the router's configuration.</value>
    public string RouterLines { get; init; } = "";

    public void Start(Func<ClusterTopology, ClusterTopology>? change = null, string example = "routed-vip")
    {
        StartRouting();
        StartAgents(change, example);
    }

    public void StartAgents(Func<ClusterTopology, ClusterTopology>? change = null, string example = "routed-vip")
    {
        var topology = Examples.Read(example) with { Routing = RoutingOf(_daemons["own"]) };
        StartAll(change?.Invoke(topology) ?? topology);
    }

    public void StartDaemons()
    {
        StartRouter();
        foreach (var host in Nodes)
            StartDaemon(host);
    }

    public void StartRouting()
    {
        StartDaemons();
        Wait.Until(() => AskRouter("show protocols").Split("Established").Length > 2 * Nodes.Count, () => AskRouter("show protocols"),
            pauseMs: 200);
    }

    /// <summary>The nodes to which the router's kernel sends the IPv4 VIP's packets.</summary>
    public IReadOnlyList<int> NextHops()
    {
        var route = Run(Router, $"ip route show {Vip4}");
        return [.. Nodes.Where(host => route.Contains($"via 10.0.{host}.11 ", StringComparison.Ordinal))];
    }

    /// <summary>What the router has from a node: each network with its BGP attributes.</summary>
    public SortedDictionary<string, string> RoutesFrom(int host)
    {
        var (routes, network) = (new SortedDictionary<string, string>(StringComparer.Ordinal), "");
        foreach (var line in AskRouter($"show route where proto ~ \"node{host}v*\" all").Split('\n'))
        {
            if (IPNetwork.TryParse(line.Split(' ')[0], out var next))
                routes[network = $"{next}"] = "";
            else if (line.StartsWith("\tBGP.", StringComparison.Ordinal) && !line.Contains("next_hop", StringComparison.Ordinal))
                routes[network] += line.Trim() + ";";
        }

        return routes;
    }

    /// <summary>Until the router has both VIPs from this node, with the AS path of a claim or with the longer one.</summary>
    public void WaitForRoutes(int host, bool claimed) => Wait.Until(
        () => RoutesFrom(host).Count(route => route.Key is Vip4 + "/32" or Vip6 + "/128"
            && route.Value.Contains(claimed ? "as_path: 65001;" : "as_path: 65001 65001;", StringComparison.Ordinal)) == 2,
        () => $"host {host}, claimed: {claimed}\n{AskRouter("show route all")}\n{AtDaemon(host, "cat conf")}\n{Logs()}", pauseMs: 200);

    /// <summary>How many of a node's routes have changed at the router, for IPv4 and for IPv6.</summary>
    /// <param name="kind">"updates" or "withdraws".</param>
    public string Changes(int host, string kind) => string.Join(' ', AskRouter($"show protocols all \"node{host}v*\"").Split('\n')
        .Where(line => line.Contains($"Import {kind}:", StringComparison.Ordinal)).Select(line => line.Split(' ')[^1]));

    public Socket ClientSocket(SocketType type) => _client.Run(() => new Socket(type, ProtocolType.Unspecified));

    public BgpRouting RoutingOf(string folder) =>
        new() { Daemon = _daemon, Socket = Path.Combine(folder, _daemon == BgpDaemon.Bird ? "bird.ctl" : "bgpd.vty") };

    public string Home(int host) => Directory.CreateDirectory(_daemons[$"{host}"]).FullName;

    /// <summary>Runs a shell line in a node's daemon folder, with the daemon's programs on the path. vtysh reaches this node.</summary>
    public string AtDaemon(int host, string line) => Run(host, $"cd {Home(host)}; {DaemonPath}; {line}");

    public void SignalDaemon(int host, string signal) => Run(host, $"kill -{signal} $(cat {Home(host)}/bgpd.pid)");

    public string AskRouter(string command) => Run(Router, $"birdc -s {Home(Router)}/bird.ctl '{command}'");

    /// <summary>Edits BIRD's file with sed, or gives FRR these commands.</summary>
    public void Reconfigure(int host, string bird, params string[] frr) => AtDaemon(host, _daemon == BgpDaemon.Bird
        ? $"sed -i '{bird}' conf; birdc -s bird.ctl configure"
        : $"vtysh -c configure {string.Join(' ', frr.Select(line => $"-c '{line}'"))}");

    /// <summary>Until every flow of both families reaches this node through the router.</summary>
    public void WaitForService(int host)
    {
        WaitForOwner(host);
        Until(() => Serves(host), $"clients do not reach host {host}");
    }

    public bool Serves(int host) => Enumerable.Range(0, Flows).All(flow => Reaches(flow % 2 == 0 ? Vip4 : Vip6, _servers[host - 1]));

    protected override void Dispose(bool disposing)
    {
        Array.ForEach(_servers, server => server.Dispose());
        _client.Dispose();
        using (_daemons)
            base.Dispose(disposing);
    }

    private void Connect(int host, string device)
    {
        var rack = host <= Nodes.Count ? host : 20 + host - Nodes.Count;
        Run(Router, $"ip address add 10.0.{rack}.1/24 dev {device}; ip address add 2001:db8:{rack}::1/64 dev {device} nodad");
        Run(host, $"ip address add 10.0.{rack}.11/24 dev {device}; ip address add 2001:db8:{rack}::11/64 dev {device} nodad; "
            + $"ip route add default via 10.0.{rack}.1; ip route add default via 2001:db8:{rack}::1");
    }

    private void StartRouter()
    {
        File.WriteAllLines(Path.Combine(Home(Router), "conf"),
        [
            "router id 10.0.5.1; protocol device {}",
            $"protocol bfd {{ interface \"*\" {{ {Bfd} }}; }}",
            "protocol kernel { merge paths on; ipv4 { export all; }; }",
            "protocol kernel { merge paths on; ipv6 { export all; }; }",
            RouterLines,
            .. Nodes.SelectMany(host => new[] { Session(host, 4, $"10.0.{host}.11"), Session(host, 6, $"2001:db8:{host}::11") }),
        ]);
        Run(Router, $"cd {Home(Router)}; {StartBird}");

        string Session(int host, int family, string address) =>
            $"protocol bgp node{host}v{family} {{ local as 65000; neighbor {address} as 65001; passive; error wait time 1, 2; "
            + $"bfd {(Bfd is null ? "off" : "on")}; ipv{family} {{ import all; export none; }}; }}";
    }

    private void StartDaemon(int host)
    {
        Run(host, $"{Printer} routing-config {(_daemon == BgpDaemon.Bird ? "bird" : "frr")} --as 65001 "
            + $"--peer-as 65000 --router-id 10.0.{host}.11 --peer 10.0.{host}.1 --peer 2001:db8:{host}::1 "
            + $"{(Bfd is null ? "--no-bfd" : "")} >{Home(host)}/conf");
        var file = Path.Combine(Home(host), "conf");
        File.WriteAllText(file, Configuration(host, File.ReadAllText(file)));
        if (_daemon == BgpDaemon.Bird)
        {
            AtDaemon(host, StartBird);
            return;
        }

        // FRR 10 has fixed paths for some sockets and state. These mounts exist only in the namespace of this shell and its children.
        // zebra gets the netlink buffer that /etc/frr/daemons gives it.
        AtDaemon(host, """
            printf '#!/bin/sh\nexec %s --vty_socket %s --config_dir %s "$@"\n' $(command -v vtysh) $PWD $PWD >vtysh; chmod +x vtysh
            touch vtysh.conf; chown -R frr:frr .
            mount -n -t tmpfs tmpfs /etc/frr
            for d in /run /var/lib /var/tmp; do mount -n -t tmpfs tmpfs $d; install -d -o frr -g frr $d/frr; done
            start() { "$@" -d -P 0 -i $PWD/$1.pid -z $PWD/zserv --vty_socket $PWD >>log 2>&1 || { cat log; exit 1; }; }
            if command -v mgmtd; then start mgmtd; fi
            start zebra -s 90000000; start bfdd; start bgpd
            if grep -q "^ip route" conf; then start staticd; fi
            ./vtysh -f conf
            """);
    }

    private Socket Listen(int host)
    {
        using var thread = new NamespaceThread(Network.Host(host));
        var server = thread.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        server.Bind(new IPEndPoint(IPAddress.IPv6Any, Port));
        server.Listen();
        return server;
    }

    private bool Reaches(string vip, Socket server)
    {
        while (server.Poll(0, SelectMode.SelectRead))
            server.Accept().Dispose();
        using var client = _client.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp) { Blocking = false });
        try
        {
            client.Connect(IPAddress.Parse(vip), Port);
        }
        catch (SocketException)
        {
            // It is under way, or there is no route. The server shows which.
        }

        return server.Poll(TimeSpan.FromMilliseconds(200), SelectMode.SelectRead);
    }
}
