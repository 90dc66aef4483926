using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Failover;

/// <summary>Healthy nodes on a network that loses heartbeats at random. Any takeover is needless.</summary>
public static class LossBenchmark
{
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(40);

    public static void Run()
    {
        var trials = ((int[])[10, 20, 30]).Select(loss => (Loss: loss, Ours: Begin(loss, true), Theirs: Begin(loss, false))).ToList();
        Console.WriteLine(Figures.Table("loss",
            "Loss | ClusterPortal: takeovers | double answers | longest gap | keepalived: takeovers | double answers | longest gap",
            trials.Select(trial => $"{trial.Loss} % | {trial.Ours.Result} | {trial.Theirs.Result}")));

        static Task<string> Begin(int loss, bool ours) =>
            Task.Factory.StartNew(() => Trial(loss, ours), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private static string Trial(int loss, bool ours)
    {
        using var cluster = new VipCluster();
        using var pair = ours ? null : new KeepalivedPair(cluster, [AgentCluster.Vip], advert: "0.1");
        if (ours)
        {
            // Three adverts and the skew time of priority 100.
            var timing = new Timing { KeepaliveMs = 100, WarntimeMs = 200, DeadtimeMs = 360, InitdeadMs = 30_000 };
            var vip = new IpResource { Name = "vip", Address = $"{AgentCluster.Vip}" };
            cluster.Start([new Group { Name = "vip", Resources = [vip] }], topology => topology with { Timing = timing });
        }

        Wait.Until(() => cluster.Run(1, "ip address").Contains($"{AgentCluster.Vip}", StringComparison.Ordinal),
            cluster.Logs, pauseMs: 500);
        using var observer = cluster.Network.Observe(AgentCluster.Vip);
        foreach (var host in cluster.Network.Hosts)
        {
            cluster.Run(host, "nft 'add table ip loss; add chain ip loss in { type filter hook input priority 0; }; "
                + $"add rule ip loss in ip protocol {{ udp, vrrp }} numgen random mod 100 < {loss} drop'");
        }

        observer.TakeGap();
        var changes = cluster.Run(2, $"timeout {Length.TotalSeconds} ip -4 -o monitor address || true").Split('\n');
        // A renewed lifetime is reported like a new address, so a takeover is the first such line after a deletion.
        var takeovers = changes.Where((line, i) => line is [not 'D', ..] && (i == 0 || changes[i - 1] is ['D', ..])).Count();
        return $"{takeovers} | {observer.Doubles.Count} | {observer.TakeGap().TotalMilliseconds:0} ms";
    }
}
