using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Benchmarks.Agents;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Checks;

/// <summary>Whether the released agent's memory stays level under 100 HTTPS checks a second.</summary>
internal static class MemoryBenchmark
{
    private const int Healthy = HttpsServer.Port;
    private const int Silent = 8444;
    private const int Refusing = 8445;

    public static void Run(int minutes)
    {
        using var cluster = new AgentCluster(hosts: 1);
        using var there = new NamespaceThread(cluster.Network.Host(1));
        using var silent = there.Run(NeverAccept);
        HttpsServer.Start(cluster);
        cluster.Wrapper = _ => ["env", "CLUSTERPORTAL_SIMULATE_IPVS=1", $"SSL_CERT_FILE={cluster.PathOf("certificate.pem")}"];
        cluster.StartAll(Topology());
        var rows = new List<string>();
        var (clock, answered) = (Stopwatch.StartNew(), 0L);
        for (var minute = 1; minute <= minutes; minute++)
        {
            Thread.Sleep(TimeSpan.FromMinutes(1));
            var total = new FileInfo(cluster.PathOf("answers")).Length / 2;
            if (total == answered)
                throw new InvalidOperationException($"No check reached the server in minute {minute}.\n{cluster.Logs()}");
            rows.Add(string.Create(CultureInfo.InvariantCulture,
                $"{minute} | {(total - answered) / clock.Elapsed.TotalSeconds:0} | {AgentSample.Resident(cluster[1].Id):0.0} MB "
                + $"| {AgentSample.Megabytes(cluster[1].Id, "RssAnon"):0.0} MB"));
            Console.WriteLine($"minute | checks/s | resident | anonymous: {rows[^1]}");
            (clock, answered) = (Stopwatch.StartNew(), total);
        }

        Console.WriteLine(Figures.Table("memory", "Minute | HTTPS checks answered a second | Resident | Of it anonymous",
            rows.Where((_, index) => index == 0 || (minutes - 1 - index) % Math.Max(1, minutes / 6) == 0)));
    }

    private static TcpListener NeverAccept()
    {
        var listener = new TcpListener(IPAddress.Any, Silent);
        listener.Start();
        return listener;
    }

    private static ClusterTopology Topology() => new()
    {
        Name = "memory",
        Nodes = [AgentCluster.NodeOf(1)],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast }],
        Groups = [new Group { Name = "web", Resources = [new DirectorResource { Name = "ipvs" }] }],
        VirtualServices = [Service(1, 16, Healthy), Service(2, 4, Healthy, verifies: true), Service(3, 2, Silent), Service(4, 4, Refusing)],
    };

    private static VirtualService Service(int number, int servers, int port, bool verifies = false) => new()
    {
        Name = $"www{number}",
        Group = "web",
        Address = $"10.1.0.{number}",
        Port = 443,
        Check = new HealthCheck
        {
            Type = CheckType.Negotiate,
            Service = "https",
            Request = "/",
            IntervalMs = 200,
            VerifyCertificate = verifies,
            VirtualHost = verifies ? Authority.Name : null,
        },
        RealServers = [.. Enumerable.Range(1, servers).Select(server =>
            new RealServer { Address = $"127.1.{number}.{server}", Port = port, Forwarding = ForwardingMethod.Masq })],
    };
}
