using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>
/// A site's machines, on the examples' addresses: two directors with HAProxy, a third host, a web server, and a router with the client
/// behind it. Each method that changes something returns what undoes it.
/// </summary>
internal sealed class TruthCluster : AgentCluster
{
    public const int WebHost = 4;
    public const int Router = 5;

    private readonly NamespaceThread[] _directors;
    private int _tables;

    public TruthCluster(TruthSite site)
        : base(new TestNetwork([.. Enumerable.Range(1, Router).Select(host => (
            new[] { site.IsIPv6 ? $"2001:db8::{10 + host}/64" : $"192.0.2.{10 + host}/24" }, new[] { $"203.0.113.{10 + host}/24" })),
            ([], [])]))
    {
        (Site, Reader) = (site, site.Nodes);
        _directors = [new(Network.Host(1)), new(Network.Host(2))];
        Web = new(Network.Host(WebHost));
        try
        {
            ConnectClient();
            StartProxy(1);
            StartProxy(2);
            Topology = site.Form(this);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public TruthSite Site { get; }

    public ClusterTopology Topology { get; }

    public TruthWebServer Web { get; }

    public new IPAddress Vip => IPAddress.Parse(AddressOf(90));

    /// <value>As of the last time that <see cref="IsCalm"/> held.</value>
    public new int Owner { get; private set; }

    public int Standby => 3 - Owner;

    /// <value>Where the operator reads the status: on the last observer, unless a change cuts that one off.</value>
    public int Reader { get; set; }

    public string Ip => Site.IsIPv6 ? "ip6" : "ip";

    public string Ping => Site.IsIPv6 ? "icmpv6 type echo-request" : "icmp type echo-request";

    public string Clients => Site.IsIPv6 ? "2001:db8:1::/64" : "198.51.100.0/24";

    /// <value>The hosts' own addresses, without the VIP.</value>
    public string Neighbours => Site.IsIPv6 ? "2001:db8::/123" : "192.0.2.0/27";

    public IReadOnlyList<IPAddress> ClientAddresses => [.. Enumerable.Range(10, 100).Select(Outside).Select(IPAddress.Parse)];

    public static Action OnEach(IEnumerable<int> hosts, Func<int, Action> change) => hosts.Select(change).Aggregate((a, b) => a + b);

    public string AddressOf(int host) => Site.IsIPv6 ? $"2001:db8::{10 + host}" : $"192.0.2.{10 + host}";

    /// <summary>What an operator reads without a portal; empty if the agent does not answer.</summary>
    public string Status() => Ask(Reader, new ControlRequest("status") { AskPeers = true });

    /// <summary>The directors whose kernel has the VIP.</summary>
    public int[] Holders() => [.. Enumerable.Range(1, 2).Where(host => _directors[host - 1].Run(() =>
        IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Any(one => one.Address.Equals(Vip))))];

    /// <summary>Healthy and served, with no failback to come.</summary>
    public bool IsCalm()
    {
        if (Holders() is not [var holder] || (Site.Preempts && holder != 1))
            return false;
        (Owner, Reader) = (holder, Site.Nodes > 2 ? 3 : 3 - holder);
        var status = Status();
        return status.Contains(" Healthy.", StringComparison.Ordinal) && status.Split('\n').Any(line =>
            line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["clients", var vip, "served:" or "reachable:", ..]
            && vip == $"{Vip}");
    }

    public Action Shell(int host, string begin, string end)
    {
        Run(host, begin);
        return () => Run(host, end);
    }

    /// <param name="host">0: the switch.</param>
    public Action Filter(int host, string family, string hook, string rules, string type = "filter")
    {
        var (space, table) = (host == 0 ? Network.Switch : Network.Host(host), $"{family} change{++_tables}");
        Tool.InNamespace(space, $"nft 'table {table} {{ chain c {{ type {type} hook {hook} priority 0; {rules}; }}; }}'");
        return () => Tool.InNamespace(space, $"nft delete table {table}");
    }

    public Action Input(int host, string rules) => Filter(host, "inet", "input", rules);

    /// <summary>Admits only loopback, replies, SSH, ICMP and heartbeats.</summary>
    public Action Firewall(int host) => Input(host,
        "iif lo accept; ct direction reply accept; tcp dport 22 accept; meta l4proto { 1, 58 } accept; udp dport 694 accept; drop");

    public Action Route(int host, string route) => Shell(host, $"ip route add {route}", $"ip route del {route}");

    public Action Sysctl(int host, string name, int value) =>
        Shell(host, $"echo {value} >/proc/sys/net/{name}", $"echo {Run(host, $"cat /proc/sys/net/{name}").Trim()} >/proc/sys/net/{name}");

    public Action Detach(int host)
    {
        // The port is a Linux interface, which would go on sending its own router solicitations.
        Tool.InNamespace(Network.Switch, $"echo 1 >/proc/sys/net/ipv6/conf/n{host}e0/disable_ipv6");
        Network.Detach(host, network: 0);
        return () => Tool.Ip(Network.Switch, $"link set n{host}e0 master br0");
    }

    /// <summary>The host gets an entry for this address with a MAC address that nobody has.</summary>
    public Action Mislead(int host, string address) => Shell(host,
        $"ip neighbour replace {address} lladdr 02:88:00:00:00:99 dev eth0 nud permanent", $"ip neighbour flush to {address} nud all");

    public Action PowerOff(int host)
    {
        Network.Isolate(host);
        Kill(host);
        Run(host, $"ip address flush to {Vip}; nft flush ruleset");
        return () =>
        {
            Network.Rejoin(host);
            Start(host);
        };
    }

    public Action StopProxy(int host)
    {
        Run(host, $"kill -KILL {ProxyOn(host)}");
        return () => StartProxy(host);
    }

    public Action HangProxy(int host) => Shell(host, $"kill -STOP {ProxyOn(host)}", $"kill -CONT {ProxyOn(host)}");

    /// <summary>Turns on one of the rules in HAProxy's file. A reload could cost a request by itself.</summary>
    public Action ProxyRule(int host, string name) => TellProxy(host, $"set var proc.rule str({name})", "set var proc.rule str(none)");

    public Action TellProxy(int host, string begin, string end)
    {
        Tell(begin);
        return () => Tell(end);

        void Tell(string command)
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { ReceiveTimeout = 30_000 };
            socket.Connect(new UnixDomainSocketEndPoint(PathOf($"proxy{host}.sock")));
            socket.Send(Encoding.ASCII.GetBytes($"experimental-mode on; {command}\n"));
            using var answer = new StreamReader(new NetworkStream(socket));
            Assert.Equal("", answer.ReadToEnd().Trim());
        }
    }

    protected override void Dispose(bool disposing)
    {
        Web.Dispose();
        Array.ForEach(_directors, director => director.Dispose());
        base.Dispose(disposing);
    }

    private string Outside(int number) => Site.IsIPv6 ? $"2001:db8:1::{number}" : $"198.51.100.{number}";

    private string ProxyOn(int host) => $"$(cat {PathOf($"proxy{host}.pid")})";

    private void ConnectClient()
    {
        var (client, onWan) = (Network.Host(Network.Client), Site.IsIPv6 ? "/64 dev wan nodad" : "/24 dev wan");
        Tool.Ip(Network.Host(Router), $"link add wan up type veth peer name wan netns {client}", $"address add {Outside(1)}{onWan}",
            "link set eth1 down");

        // All namespaces share one limit of neighbour entries, so the clients' addresses are reached through one.
        Tool.Ip(Network.Host(Router), ClientAddresses.Skip(1).Select(address => $"route add {address} via {Outside(10)}"));
        Tool.Ip(client, ["link set eth0 down", "link set eth1 down", "link set wan up",
            .. ClientAddresses.Select(address => $"address add {address}{onWan}"), $"route add default via {Outside(1)}"]);
        Run(Router, $"echo 1 >/proc/sys/net/{(Site.IsIPv6 ? "ipv6" : "ipv4")}/conf/all/forwarding");
        for (var host = 1; host < Router; host++)
            Tool.Ip(Network.Host(host), $"route add default via {AddressOf(Router)}");
    }

    private void StartProxy(int host)
    {
        var files = PathOf($"proxy{host}");
        File.WriteAllText(files + ".cfg", $$"""
            global
                nbthread 1
                maxconn 400
                stats socket {{files}}.sock level admin
            defaults
                mode http
                option forwardfor
                timeout connect 5s
                timeout client 50s
                timeout server 50s
            frontend web
                bind {{(Site.IsIPv6 ? "::" : "")}}:80
                monitor-uri /health
                tcp-request connection expect-proxy layer4 if { var(proc.rule) -m str proxy } { src {{Neighbours}} }
                http-request deny if { var(proc.rule) -m str deny }
                http-request set-header X-Director {{host}}
                use_backend servers if { hdr(host) www.example.com } || !{ var(proc.rule) -m str host }
            frontend statistics
                bind :8404
                monitor-uri /health
            backend servers
                server web {{AddressOf(WebHost)}}:80

            """);
        Run(host, $"haproxy -D -f {files}.cfg -p {files}.pid >{files}.log 2>&1 </dev/null || {{ cat {files}.log; false; }}");
    }
}
