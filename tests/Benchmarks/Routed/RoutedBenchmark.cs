using System.Collections.Concurrent;
using System.Diagnostics;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Benchmarks.Failover;
using ClusterPortal.Benchmarks.Probes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Routed;

/// <summary>Lost traffic and double answers of a routed VIP, beside keepalived with the same routing daemon.</summary>
public static class RoutedBenchmark
{
    /// <summary>Each trial has a new network, and mostly waits.</summary>
    private const int TrialsAtOnce = 6;

    private const string AnnouncingRow = "Announcing 1,000 VIPs";
    private const string Bfd = "interval 300 ms; multiplier 3;";

    private static readonly Fault[] Faults =
    [
        new("Power loss", Cause: null),
        new("Power loss, VRRP's default timing", Cause: null, VrrpDefaults: true),
        new("Power loss without BFD", Cause: null, Seconds: 14, Bfd: null),
        new("Hang", (cluster, ours) => Signal(cluster, ours, "STOP"), Seconds: 7),
        new("`kill -9`", (cluster, ours) => Signal(cluster, ours, "KILL"), Seconds: 7),
        new("Partition", (cluster, _) => cluster.Run(1,
            "nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; }; "
            + "add rule ip cut in ip saddr 10.0.2.0/23 drop; add chain ip cut out { type filter hook output priority 0; }; "
            + "add rule ip cut out ip daddr 10.0.2.0/23 drop'")),
        new("Planned move", Move),
        new("SIGTERM", (cluster, ours) => Signal(cluster, ours, "TERM"), Seconds: 3),
        new("Restart (keepalived: reload)", Restart, Seconds: 3),
        new("Routing daemon killed", (cluster, _) => cluster.SignalDaemon(1, "KILL")),
    ];

    /// <param name="only">A part of the names of the rows to measure.</param>
    public static void Run(int runs, string only)
    {
        var cells = (from fault in Faults
                     where fault.Name.Contains(only, StringComparison.OrdinalIgnoreCase)
                     from daemon in (BgpDaemon[])[BgpDaemon.Bird, BgpDaemon.Frr]
                     from ours in (bool[])[true, false]
                     select (Fault: fault, Daemon: daemon, Ours: ours, Series: new Series())).ToList();
        var trials = Partitioner.Create(cells.SelectMany(cell => Enumerable.Repeat(cell, runs).Index()),
            EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(trials, new ParallelOptions { MaxDegreeOfParallelism = TrialsAtOnce }, trial =>
        {
            var (cell, phase) = (trial.Item, PowerCut.Spread(new Timing().KeepaliveMs, trial.Index, runs));
            var (loss, isDoubled) = Trial(cell.Fault, cell.Daemon, cell.Ours, phase);
            Console.Error.WriteLine($"{cell.Fault.Name}, {cell.Daemon}, {(cell.Ours ? "ClusterPortal" : "keepalived")}: {loss:0} ms");
            lock (cells)
                cell.Series.Add(loss, isDoubled ? 1 : 0);
        });
        Console.WriteLine(Machine.Describe());
        Console.WriteLine(Figures.Table("routed", "Fault | ClusterPortal, BIRD | keepalived, BIRD | ClusterPortal, FRR | keepalived, FRR",
        [
            .. cells.GroupBy(cell => cell.Fault.Name, cell => Text(cell.Fault, cell.Series))
                .Select(row => $"{row.Key} | {string.Join(" | ", row)}"),
            .. AnnouncingRow.Contains(only, StringComparison.OrdinalIgnoreCase)
                ? [$"{AnnouncingRow} | {Announcing(BgpDaemon.Bird, runs)} | | {Announcing(BgpDaemon.Frr, runs)} |"]
                : Array.Empty<string>(),
        ]));
    }

    private static string Text(Fault fault, Series series) =>
        (double.IsInfinity(series.Min) ? $"over {fault.Seconds} s" : $"{series}")
        + (series.Twice > 0 ? ", **two answer**" : "");

    private static (double Loss, bool IsDoubled) Trial(Fault fault, BgpDaemon daemon, bool ours, TimeSpan phase)
    {
        using var cluster = new RoutedCluster(daemon) { Bfd = fault.Bfd };
        var timing = fault.VrrpDefaults ? new Timing { DeadtimeMs = 3 * new Timing().KeepaliveMs } : new Timing();
        if (ours)
            cluster.Start(topology => topology with { Timing = timing });
        else
            RoutedKeepalived.Start(cluster, fault.VrrpDefaults);
        // The long AS path shows that the first claim has ended, but it also appears for a moment before the claim.
        var polls = 0;
        Wait.Until(() => (polls = HasLongPath(cluster) ? polls + 1 : 0) > 2, cluster.Logs, pauseMs: 500);
        using var observer = cluster.Network.Observe(cluster.Observed);
        using var cut = new PowerCut(cluster.Network);
        var cause = fault.Cause ?? ((_, _) => cut.Strike(phase));
        var loss = FlowProbe.Loss(cluster, () => cause(cluster, ours), TimeSpan.FromSeconds(fault.Seconds));
        return (loss, observer.Doubles.Count > 0);
    }

    private static bool HasLongPath(RoutedCluster cluster) =>
        cluster.NextHops() is [1] && cluster.AskRouter("show route all").Contains("65001 65001", StringComparison.Ordinal);

    /// <summary>Routes that never arrive are a result too, and must not cost the other rows.</summary>
    private static string Announcing(BgpDaemon daemon, int runs)
    {
        try
        {
            return $"{TimesToAnnounce(daemon, runs)}";
        }
        catch (TimeoutException e)
        {
            Console.Error.WriteLine(e.Message);
            return "**did not finish**";
        }
    }

    /// <summary>From the command that lets the group start until the router has every route, in ms.</summary>
    private static Series TimesToAnnounce(BgpDaemon daemon, int runs)
    {
        using var cluster = new RoutedCluster(daemon);
        var vips = Enumerable.Range(0, 1_000)
            .Select(i => new IpResource { Name = $"vip{i}", Address = $"{VipCluster.Numbered(i, ipv6: false)}", Routed = true });
        var group = new Group { Name = "vips", Resources = [.. vips], Preferences = [new("node1", 1)], PreferredOnly = true };
        cluster.Start(topology => topology with { Groups = [group] });
        WaitForRoutes(1_000);
        var series = new Series();
        for (var run = 0; run < runs; run++)
        {
            cluster.Order(1, "standby");
            WaitForRoutes(0);
            Thread.Sleep(TimeSpan.FromSeconds(1)); // the daemon may still be busy with the withdrawal
            var clock = Stopwatch.StartNew();
            cluster.Order(1, "online");
            WaitForRoutes(1_000);
            series.Add(clock.Elapsed.TotalMilliseconds, twice: 0);
        }

        return series;

        void WaitForRoutes(int count) =>
            Wait.Until(() => Routes() == $"{count}", () => $"{daemon}: the router has {Routes()} routes, not {count}\n{cluster.Logs()}");

        string Routes() => cluster.Run(cluster.Router, "ip route show root 10.78.0.0/16 | wc -l").Trim();
    }

    private static void Signal(RoutedCluster cluster, bool ours, string signal)
    {
        if (ours)
            Tool.Signal(cluster[1], signal);
        else
            RoutedKeepalived.Signal(cluster, signal);
    }

    private static void Move(RoutedCluster cluster, bool ours)
    {
        if (ours)
            cluster.Order(1, new ControlRequest("move", "vip", "node2"));
        else
            RoutedKeepalived.Move(cluster);
    }

    private static void Restart(RoutedCluster cluster, bool ours)
    {
        if (ours)
            cluster.Order(1, "restart");
        else
            cluster.Run(1, $"kill -HUP $(cat {cluster.Home(1)}/main.pid)");
    }

    /// <param name="Cause">Its second argument is false for keepalived. Null: a power loss.</param>
    /// <param name="VrrpDefaults">Both programs have a deadtime of three intervals, as in the failover benchmark.</param>
    private sealed record Fault(
        string Name, Action<RoutedCluster, bool>? Cause, int Seconds = 5, string? Bfd = RoutedBenchmark.Bfd, bool VrrpDefaults = false);
}
