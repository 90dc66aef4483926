using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Benchmarks.Traffic.Site;
using static ClusterPortal.Shared.Topology.ForwardingMethod;

namespace ClusterPortal.Benchmarks.Traffic;

/// <summary>Connections and packets a second through IPVS, on a director of the agent and on one of keepalived.</summary>
internal static class ThroughputBenchmark
{
    private const string RealServer = "10.79.0.2";
    private const string DirectVip = "10.78.0.50";
    private const string NatVip = "10.78.0.51";

    /// <summary>The server reaches this address of the client without the director.</summary>
    private const string DirectClient = "10.78.0.5";

    private static readonly string[] Vips = [DirectVip, NatVip];
    private static readonly HealthCheck Check = new() { Type = CheckType.Connect, Port = Load.Port + 1 };

    private static readonly VirtualService[] Services =
    [
        .. Vips.SelectMany(_ => (IpvsProtocol[])[IpvsProtocol.Tcp, IpvsProtocol.Udp], (vip, protocol) => new VirtualService
        {
            Name = $"s{vip[^2..]}-{(int)protocol}",
            Group = "web",
            Address = vip,
            Port = Load.Port,
            Protocol = protocol,
            Check = Check,
            RealServers = [new() { Address = RealServer, Port = Load.Port, Forwarding = vip == NatVip ? Masq : Gate }],
        }),
    ];

    public static void Run(string program)
    {
        using var ours = new Site();
        using var theirs = new Site();
        using var ourServer = PrepareServer(ours);
        using var theirServer = PrepareServer(theirs);
        StartKeepalived(theirs);
        ours.StartAgents(Vips, Services);
        theirs.WaitFor(Vips);
        Wait.Until(() => Table(ours) == Table(theirs),
            () => $"the tables differ:\n{Table(ours)}\n{Table(theirs)}\n{ours.Logs()}", pauseMs: 1_000);

        var (connections, echoes) = (new Load(program, "connection", Rounds: 201, Count: 5), new Load(program, "echo", 301, 20));
        var direct = new Flow(Site.Client, DirectClient, Backend, DirectVip);
        var nat = new Flow(Site.Client, "10.78.0.4", Backend, NatVip, RealServer);
        (string What, Load Load, Flow Flow)[] cases =
        [
            ("DR, UDP requests with replies", echoes, direct), ("NAT, UDP requests with replies", echoes, nat),
            ("DR, TCP connections", connections, direct), ("NAT, TCP connections", connections, nat),
        ];
        var filtered = Measure();
        foreach (var setting in Settings(ours).Except(Settings(theirs), StringComparer.Ordinal))
            Console.WriteLine($"Only on the agent's director: {setting}");
        Console.WriteLine("The profile of NAT with UDP, on the agent's director against keepalived's:");
        Console.WriteLine(string.Join('\n', Profile.Excess(echoes with { Rounds = 3_001 }, ours, theirs, nat)));
        ours.RemoveFilter(Vips);
        Console.WriteLine(Figures.Table("throughput", "Through IPVS, a second | ClusterPortal | keepalived | Ratio | Without the filter",
            cases.Zip(filtered, Measure()).Select(row => FormattableString.Invariant(
                $"{row.First.What} | {1e9 / row.Second.Ours:0} | {1e9 / row.Second.Theirs:0} | {1 / row.Second.Ratio:0.00}")
                + FormattableString.Invariant($" | {1 / row.Third.Ratio:0.00}"))));

        List<(double Ours, double Theirs, double Ratio)> Measure() => [.. cases.Select(one => one.Load.Compare(ours, theirs, one.Flow))];
    }

    private static string Table(Site site) => site.Run(Host, "ipvsadm -Sn | sort");

    /// <summary>What else can cost a packet time: sysctls, tracked connections, sync daemons and packet sockets that receive.</summary>
    private static string[] Settings(Site site) => site.Run(Host, "cd /proc/sys/net; ipvsadm -L --daemon;"
        + "grep -rs . ipv4/vs ipv4/conf/all ipv4/conf/front netfilter/nf_conntrack_count || true;"
        + "awk '$4 != \"0000\" { print \"a packet socket for EtherType\", $4 }' /proc/net/packet").Split('\n');

    /// <returns>The port for health checks. Its queue holds all that a run makes.</returns>
    private static TcpListener PrepareServer(Site site)
    {
        site.Ip(Site.Client, $"link add direct up type veth peer name direct netns {site.Network.Host(Backend)}",
            $"address add {DirectClient} dev front");
        site.Ip(Backend, "link set direct up", $"route add {DirectClient} dev direct", $"address add {DirectVip} dev lo");
        using var there = new NamespaceThread(site.Network.Host(Backend));
        return there.Run(() =>
        {
            var listener = new TcpListener(IPAddress.Parse(RealServer), Load.Port + 1);
            listener.Start();
            return listener;
        });
    }

    // It ends with the site's namespaces.
    private static void StartKeepalived(Site site)
    {
        var file = site.PathOf("keepalived");
        File.WriteAllText(file, $$"""
            vrrp_instance web {
              interface front
              virtual_router_id 1
              virtual_ipaddress {
                {{string.Join('\n', Vips)}}
              }
            }

            """ + string.Concat(Services.Select(service => $$"""
            virtual_server {{service.Address}} {{service.Port}} {
              delay_loop {{Check.IntervalMs / 1_000}}
              lvs_sched {{service.Scheduler}}
              lvs_method {{(service.Address == NatVip ? "NAT" : "DR")}}
              protocol {{(service.Protocol == IpvsProtocol.Tcp ? "TCP" : "UDP")}}
              real_server {{RealServer}} {{service.Port}} {
                TCP_CHECK {
                  connect_port {{Check.Port}}
                }
              }
            }

            """)));
        site.Run(Host, $"keepalived --use-file {file} --pid {file}.pid --vrrp_pid {file}.vrrp --checkers_pid {file}.checkers");
    }
}
