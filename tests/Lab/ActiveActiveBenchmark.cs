using System.Diagnostics;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Lab.Benchmarks;

/// <summary><c>./portal bench active-active</c>, which needs IPVS.</summary>
public sealed class ActiveActiveBenchmark(ITestOutputHelper output)
{
    private const string Bfd = "interval 300 ms; multiplier 3;";

    [Fact]
    public void Connections_reset() => output.WriteLine(Figures.Table("active-active", "A director | drains | joins | hangs | dies",
    [
        Resets("`mh`, TUN, BIRD", BgpDaemon.Bird, ForwardingMethod.Ipip, sync: false),
        Resets("`wrr` with sync, DR, FRR", BgpDaemon.Frr, ForwardingMethod.Gate, sync: true),
    ]));

    [Fact]
    public void Shares_of_the_flows()
    {
        const int Rounds = 5;
        using var farm = new AnycastFarm(BgpDaemon.Bird, ForwardingMethod.Gate, sync: false, directors: 4);
        var rows = new List<string>();
        for (var directors = 4; directors >= 2; directors--)
        {
            farm.WaitFor([.. Enumerable.Range(1, directors)]);
            farm.Connect(); // the previous connections end first, because a director counts each that it inherits
            var before = Settled(farm);
            for (var round = 0; round < Rounds; round++)
                farm.Connect();
            var counts = Settled(farm).Zip(before, (now, then) => now - then).Take(directors).ToList();
            rows.Insert(0, $"{directors} | {string.Join(", ", counts.Select(count => $"{100.0 * count / counts.Sum():0} %"))}");
            farm.Cluster.Order(directors, "standby");
        }

        output.WriteLine(Figures.Table("shares", $"Directors | Shares of {Rounds * AnycastFarm.Connections} connections", rows));
    }

    /// <summary>The kernel sums its counters every 2 s.</summary>
    private static int[] Settled(AnycastFarm farm)
    {
        Thread.Sleep(TimeSpan.FromSeconds(2.5));
        return farm.Scheduled();
    }

    private static string Resets(string name, BgpDaemon daemon, ForwardingMethod method, bool sync)
    {
        using var farm = new AnycastFarm(daemon, method, sync, bfd: Bfd);
        var cluster = farm.Cluster;
        var drains = Measure(() => cluster.Order(3, "standby"), 1, 2);
        var joins = Measure(() => farm.Rejoin(3), 1, 2, 3);
        var hangs = Measure(() => Tool.Signal(cluster[2], "STOP"), 1, 3);
        Tool.Signal(cluster[2], "CONT");
        farm.WaitFor(1, 2, 3);
        return $"{name} | {drains} | {joins} | {hangs} | {Measure(() => farm.PowerOff(1), 2, 3)}";

        string Measure(Action fault, params int[] left)
        {
            farm.Connect();
            fault();
            var (longest, broken) = (0.0, 0);
            cluster.Until(() =>
            {
                var hasMoved = cluster.NextHops().SequenceEqual(left);
                var round = Stopwatch.StartNew();
                (broken, longest) = (farm.Broken(), Math.Max(longest, round.Elapsed.TotalSeconds));
                return hasMoved;
            }, "the routes do not change");
            return $"{broken} ({longest:0.0} s)";
        }
    }
}
