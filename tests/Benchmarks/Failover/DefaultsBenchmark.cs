using System.Diagnostics;
using ClusterPortal.Benchmarks.Probes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Failover;

/// <summary>
/// A power loss and a short silence in the HAProxy pair and in a keepalived pair, each with its default timing. Each run has a new
/// pair, because neither the HAProxy pair nor a machine without power fails back.
/// </summary>
internal static class DefaultsBenchmark
{
    private const int Runs = 9;
    private const int DefaultAdvertMs = 1_000;

    public static void Run()
    {
        var timing = new Timing();
        var ours = Measure(isOurs: true, timing.KeepaliveMs, timing.DeadtimeMs);
        var theirs = Measure(isOurs: false, DefaultAdvertMs, 3 * DefaultAdvertMs);
        Console.WriteLine(Figures.Table("defaults", "With default settings | ClusterPortal | keepalived | Ratio",
        [
            FormattableString.Invariant($"Power loss, ms | {ours.Downtime} | {theirs.Downtime} | ")
                + FormattableString.Invariant($"{ours.Downtime.Median / theirs.Downtime.Median:0.00}"),
            $"Silence survived, ms | {ours.Survived} | {theirs.Survived} |",
            FormattableString.Invariant($"Heartbeats a second, both nodes | {ours.Sent.Heartbeats:0} | {theirs.Sent.Heartbeats:0} |"),
            FormattableString.Invariant($"All packets a second, both nodes | {ours.Sent.Packets:0} | {theirs.Sent.Packets:0} |"),
        ]));
    }

    private static Result Measure(bool isOurs, int intervalMs, int deadtimeMs)
    {
        var silenceMs = Silence.Survived(isOurs, intervalMs, deadtimeMs);
        var downtime = new Series();
        var survived = 0;
        for (var run = 0; run < Runs; run++)
        {
            var afterHeartbeat = PowerCut.Spread(intervalMs, run, Runs);
            downtime.Add(Downtime(isOurs, afterHeartbeat), twice: 0);
            if (Survives(isOurs, afterHeartbeat, silenceMs))
                survived++;
        }

        return new Result(downtime, $"{silenceMs}, in {survived} of {Runs} tries", SentPerSecond(isOurs));
    }

    private static double Downtime(bool isOurs, TimeSpan afterHeartbeat)
    {
        using var pair = new DefaultPair(isOurs);
        using var cut = new PowerCut(pair.Cluster.Network);
        cut.Strike(afterHeartbeat);
        return pair.Probe.TimeToTakeover();
    }

    /// <summary>The standby gets no datagram for the VIP, and the owner still serves when either program's deadtime is over.</summary>
    private static bool Survives(bool isOurs, TimeSpan afterHeartbeat, int silenceMs)
    {
        using var pair = new DefaultPair(isOurs);
        using var cut = new PowerCut(pair.Cluster.Network);
        cut.Strike(afterHeartbeat);
        if (StandbyServes(pair, silenceMs))
            return false;
        cut.Restore();
        return !StandbyServes(pair, 2 * DefaultAdvertMs) && pair.Probe.Reaches(1, TimeSpan.FromSeconds(1));
    }

    private static bool StandbyServes(DefaultPair pair, int withinMs)
    {
        var clock = Stopwatch.StartNew();
        while (clock.ElapsedMilliseconds < withinMs)
        {
            if (pair.Probe.Reaches(2, TimeSpan.FromMilliseconds(1)))
                return true;
        }

        return false;
    }

    private static Rates SentPerSecond(bool isOurs)
    {
        using var pair = new DefaultPair(isOurs);
        Thread.Sleep(TimeSpan.FromSeconds(10)); // the announcements of the start are over
        var count = SentHeartbeats.Count(isOurs ? SentHeartbeats.OfAgents : SentHeartbeats.OfKeepalived);
        var before = Sent(1) + Sent(2);
        var clock = Stopwatch.StartNew();
        var heartbeats = Enumerable.Range(1, 2).Sum(host => SentHeartbeats.PerSecond(pair.Cluster.Run(host, count)));
        return new Rates(heartbeats, (Sent(1) + Sent(2) - before) / clock.Elapsed.TotalSeconds);

        long Sent(int host) => long.Parse(pair.Cluster.Run(host, "awk '/eth0:/ { print $11 }' /proc/net/dev"), provider: null);
    }

    private sealed record Rates(double Heartbeats, double Packets);

    private sealed record Result(Series Downtime, string Survived, Rates Sent);
}
