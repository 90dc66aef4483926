using System.Globalization;
using System.Net.Sockets;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests.Directing;

/// <summary>examples/active-active.yaml with real IPVS, and a client that keeps 200 connections open through the router.</summary>
internal sealed class AnycastFarm : IDisposable
{
    public const int Connections = 200;

    private readonly List<NamedServer> _servers = [];
    private readonly List<Conversation> _open = [];
    private ClusterTopology _topology = null!;

    /// <param name="sync">With the scheduler wrr, so that only connection sync keeps a connection on its server.</param>
    public AnycastFarm(BgpDaemon daemon, ForwardingMethod method, bool sync, int directors = 3, string bfd = "interval 1 s; multiplier 9;")
    {
        Cluster = new RoutedCluster(daemon, directors, realServers: 2) { Bfd = bfd };
        ShareProcessor(Cluster);
        for (var host = directors + 1; host < Cluster.Router; host++)
        {
            using var there = new NamespaceThread(Cluster.Network.Host(host));
            _servers.Add(there.Run(() => new NamedServer($"web{host - directors}", 80)));
        }

        foreach (var host in Cluster.Nodes.Where(_ => method == ForwardingMethod.Gate))
            Cluster.Run(host, "ip route add 10.0.21.11 dev eth0; ip route add 10.0.22.11 dev eth0");
        Cluster.Start(example => _topology = Adapt(example, method, sync), "active-active");
        WaitFor([.. Cluster.Nodes]);
        // In a cold start the first directors announce before their checks have a result, and before the real servers' agents run.
        foreach (var host in Enumerable.Range(1, Cluster.Router - 1))
        {
            Cluster.Until(() => host <= directors
                ? Cluster.Run(host, "ipvsadm -Sn").Split(" -w 1").Length == 3
                : Cluster.Run(host, "ip address").Contains(RoutedCluster.Vip4, StringComparison.Ordinal), $"host {host} is not ready");
        }
    }

    public RoutedCluster Cluster { get; }

    public IEnumerable<string> Servers => _open.Select(connection => connection.Server).Distinct().Order();

    public static void ShareProcessor(RoutedCluster cluster)
    {
        var inner = cluster.Wrapper;
        // As in PairAgents: the lab has one slow processor.
        cluster.Wrapper = host =>
            [.. inner(host), "prlimit", "--rtprio=0", "setpriv", "--bounding-set", "-sys_nice", "env", "DOTNET_TieredCompilation=1"];
    }

    public void WaitFor(params int[] directors) => Wait.Until(() => Cluster.NextHops().SequenceEqual(directors),
        () => $"the router uses {string.Join(' ', Cluster.NextHops())}\n{Cluster.Ask(1, "status")}\n{Cluster.Logs()}", pauseMs: 200);

    /// <summary>Replaces the connections, and waits until every director knows them if they are synchronised.</summary>
    public void Connect()
    {
        _open.ForEach(connection => connection.Dispose());
        _open.Clear();
        for (var i = 0; i < Connections; i++)
        {
            var socket = Cluster.ClientSocket(SocketType.Stream);
            socket.Connect(RoutedCluster.Vip4, 80);
            _open.Add(new Conversation(socket));
        }

        foreach (var host in _topology.Groups[0].Resources[0] is DirectorResource { SyncDaemon: not null } ? Cluster.NextHops() : [])
            Cluster.Until(() => Knows(host), $"director {host} does not learn the connections");
    }

    /// <summary>Uses every connection once.</summary>
    public int Broken() => _open.Count(connection => !connection.Goes("still there"));

    /// <summary>How many connections each director has scheduled so far.</summary>
    public int[] Scheduled() => [.. Cluster.Nodes.Select(host => int.Parse(
        Cluster.Run(host, "ipvsadm -Ln --stats --exact | awk '/^TCP/ { print $3 }'"), CultureInfo.InvariantCulture))];

    public void PowerOff(int host)
    {
        Cluster.Network.Detach(host, 0);
        Cluster.Network.Detach(host, 1);
        Cluster.Kill(host);
    }

    /// <summary>The director comes back from standby with an empty connection table, as after a reboot.</summary>
    public void Rejoin(int host)
    {
        Tool.Signal(Cluster[host], "TERM");
        Cluster.Until(() => Cluster[host].HasExited, "the agent does not stop");
        Cluster.Run(host, "ipvsadm --stop-daemon backup || true");
        Connect();
        Cluster.Start(host);
        Cluster.WaitForStatus(host, "partition with quorum");
        Cluster.Order(host, "online");
    }

    /// <summary>The revision reaches the directors through a real server's agent, as it does while the portal is down.</summary>
    public void DrainServer()
    {
        var (service, host) = (_topology.VirtualServices[0], Cluster.Router - 1);
        Cluster.Kill(host);
        Cluster.Store(host, _topology with
        {
            VirtualServices = [service with { RealServers = [service.RealServers[0] with { Drain = true }, service.RealServers[1]] }],
        });
        Cluster.Start(host);
        foreach (var director in Cluster.NextHops())
            Cluster.Until(() => Cluster.Report(director).Table.Services[0].Destinations.Any(d => d.Weight == 0), "no server drains");
    }

    public void Dispose()
    {
        _open.ForEach(connection => connection.Dispose());
        _servers.ForEach(server => server.Dispose());
        Cluster.Dispose();
    }

    private bool Knows(int host) => Cluster.Run(host, "grep ESTABLISHED /proc/net/ip_vs_conn || true") is var table
        && _open.TrueForAll(connection => table.Contains($" {connection.Port:X4} ", StringComparison.Ordinal));

    private ClusterTopology Adapt(ClusterTopology example, ForwardingMethod method, bool sync)
    {
        var (group, service) = (example.Groups[0], example.VirtualServices[0]);
        var director = (DirectorResource)group.Resources[0] with { SyncDaemon = sync ? new SyncDaemon { Interface = "eth1" } : null };
        service = service with
        {
            Check = service.Check with { TimeoutMs = 2_000, FailureCount = 4 },
            RealServers = [.. service.RealServers.Select(server => server with { Forwarding = method })],
        };
        return example with
        {
            Nodes =
            [
                .. Cluster.Nodes.Select(host => example.Nodes[0] with { Name = $"lb{host}", Addresses = [new("lan", $"10.0.{host}.11")] }),
                .. example.Nodes.Skip(3),
            ],
            Groups = [group with { Resources = [director, group.Resources[1]] }],
            VirtualServices = [sync ? service with { Scheduler = "wrr", SchedulerFlags = [] } : service],
        };
    }
}
