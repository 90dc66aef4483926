using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Topology.ForwardingMethod;

namespace ClusterPortal.Benchmarks.Checks;

/// <summary>What many health checks cost the released agent, and keepalived where the kernel has ip_vs.</summary>
internal static class ChecksBenchmark
{
    public const int Port = 8080;
    public const int ServersPerService = 10;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(12);

    public static void Run()
    {
        // Both programs get OpenSSL's default key exchange. A host's file may choose P-384, which costs several times as much.
        Environment.SetEnvironmentVariable("OPENSSL_CONF", "/dev/null");
        var http =
            new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = "/", Receive = "test Page", IntervalMs = 2_000 };
        Console.WriteLine(Figures.Table("checks", "Checks every 2 s | ClusterPortal | keepalived | Ratio",
        [
            Compare("10,000 connect", 10_000, new HealthCheck { IntervalMs = 2_000 }),
            Compare("1,000 HTTP", 1_000, http),
            Compare("200 HTTPS", 200, http with { Service = "https", Port = HttpsServer.Port }),
        ]));
    }

    /// <summary>The address of a real server: all of 127.0.0.0/8 is this machine.</summary>
    public static string Address(int server) => string.Create(CultureInfo.InvariantCulture, $"127.1.{server >> 8}.{server & 255}");

    /// <summary>One queue of the kernel would be too short for all.</summary>
    public static int PortOf(int server) => Port + (server % AnsweringServer.Ports);

    private static string Compare(string what, int count, HealthCheck check)
    {
        using var cluster = new AgentCluster(hosts: 1);
        cluster.Run(1, $"{Environment.ProcessPath} {typeof(ChecksBenchmark).Assembly.Location} answer {Port} >/dev/null 2>&1 &");
        Wait.Until(() => cluster.Run(1, "ss -Hlt | wc -l").Trim() == $"{AnsweringServer.Ports}", () => "no servers", pauseMs: 200);
        HttpsServer.Start(cluster);
        cluster.StartAll(Topology(count, check));
        var ours = Measure(cluster, count, () => Process.GetProcessById(cluster[1].Id));
        cluster.Kill(1);
        if (!File.Exists("/proc/net/ip_vs"))
            return $"{what} | {ours.Text} | |";
        cluster.Run(1, "ipvsadm -C");
        using var there = new NamespaceThread(cluster.Network.Host(1));
        using var keepalived = there.Run(() => new KeepalivedChecks(count, check));
        var theirs = Measure(cluster, count, () => keepalived.Checkers);
        return $"{what} | {ours.Text} | {theirs.Text} | {ours.Each / theirs.Each:0.00}";
    }

    /// <summary>By the connections that the kernel has counted, because a program that falls behind makes fewer.</summary>
    private static (TimeSpan Each, string Text) Measure(AgentCluster cluster, int count, Func<Process> find)
    {
        var first = Connections();
        Wait.Until(() => Connections() >= first + count, cluster.Logs, pauseMs: 500);
        Thread.Sleep(WarmUp);
        using var process = find();
        var (opened, before, clock) = (Connections(), process.TotalProcessorTime, Stopwatch.StartNew());
        Thread.Sleep(Measured);
        var (made, used) = (Connections() - opened, process.TotalProcessorTime - before);
        return (used / made, $"{(used / made).TotalMicroseconds:0} µs, {used / clock.Elapsed:P0}, {process.WorkingSet64 >> 20} MB");

        long Connections() => long.Parse(cluster.Run(1, "awk '/^Tcp: [0-9]/ { print $6 }' /proc/net/snmp"), CultureInfo.InvariantCulture);
    }

    private static ClusterTopology Topology(int count, HealthCheck check) => new()
    {
        Name = "checks",
        Nodes = [AgentCluster.NodeOf(1)],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast }],
        Groups = [new Group { Name = "web", Resources = [new DirectorResource { Name = "ipvs" }] }],
        VirtualServices = [.. Enumerable.Range(0, count).Chunk(ServersPerService).Select((servers, i) => new VirtualService
        {
            Name = $"www{i}",
            Group = "web",
            Address = $"10.1.{i >> 8}.{i & 255}",
            Port = Port,
            Check = check,
            RealServers = [.. servers.Select(s => new RealServer { Address = Address(s), Port = PortOf(s), Forwarding = Masq })],
        })],
    };
}
