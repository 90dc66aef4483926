using ClusterPortal.Benchmarks.Probes;
using ClusterPortal.Benchmarks.Reliability;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Failover;

/// <summary>A power loss in the README's pair and in a keepalived pair, each with its default timing.</summary>
internal static class DefaultsBenchmark
{
    private const int Runs = 9;
    private const int DefaultAdvertMs = 1_000;

    public static void Run()
    {
        var (ours, theirs) = (Measure(new Timing().KeepaliveMs, StartAgents), Measure(DefaultAdvertMs, StartKeepalived));
        Console.WriteLine(Figures.Table("defaults", "With default settings | ClusterPortal | keepalived | Ratio",
        [
            FormattableString.Invariant($"Power loss, ms | {ours.Downtime} | {theirs.Downtime} | ")
                + FormattableString.Invariant($"{ours.Downtime.Median / theirs.Downtime.Median:0.00}"),
            FormattableString.Invariant($"Packets a second, both nodes | {ours.Packets:0} | {theirs.Packets:0} |"),
        ]));
    }

    /// <summary>Each run has a new pair, because neither the README's pair nor a machine without power fails back.</summary>
    private static (Series Downtime, double Packets) Measure(int intervalMs, Func<VipCluster, IDisposable?> start)
    {
        var (series, packets) = (new Series(), 0.0);
        for (var run = 0; run < Runs; run++)
        {
            using var cluster = new VipCluster();
            using var daemons = start(cluster);
            using var probe = new VipProbe(cluster.Network);
            using var cut = new PowerCut(cluster.Network);
            cluster.Until(() => probe.Reaches(1, TimeSpan.FromMilliseconds(200)), "the first node does not serve");
            packets = run == 0 ? PacketsPerSecond(cluster) : packets;
            cut.Strike(PowerCut.Spread(intervalMs, run, Runs));
            series.Add(probe.TimeToTakeover(), twice: 0);
        }

        return (series, packets);
    }

    private static double PacketsPerSecond(VipCluster cluster)
    {
        var period = TimeSpan.FromSeconds(10);
        Thread.Sleep(period); // the announcements of the start are over
        var before = Sent(1) + Sent(2);
        Thread.Sleep(period);
        return (Sent(1) + Sent(2) - before) / period.TotalSeconds;

        long Sent(int host) => long.Parse(cluster.Run(host, "awk '/eth0:/ { print $11 }' /proc/net/dev"), provider: null);
    }

    private static KeepalivedPair StartKeepalived(VipCluster cluster) => new(cluster, [AgentCluster.Vip]);

    private static IDisposable? StartAgents(VipCluster cluster)
    {
        File.WriteAllText(cluster.PathOf("haproxy.cfg"), "frontend web\n  mode http\n  bind :80\n  monitor-uri /health\n");
        foreach (var host in (int[])[1, 2])
            cluster.Run(host, $"haproxy -D -f {cluster.PathOf("haproxy.cfg")} >/dev/null 2>&1 </dev/null");
        cluster.Command(1, $"init --node lb1 --vip {AgentCluster.Vip}/24 --peer lb2=10.88.0.2 --check http://127.0.0.1/health");
        cluster.Start(1);
        cluster.WaitForStatus(1, "DOWN");
        cluster.Command(2, $"join < {cluster.StateOf(1)}/standalone/join-secret");
        cluster.Start(2);
        cluster.WaitForStatus(1, "gate open");
        cluster.WaitForStatus(2, "check passing");
        return null;
    }
}
