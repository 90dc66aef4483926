using System.Net;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Benchmarks.Probes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Failover;

/// <summary>The downtime of a planned move of many VIPs, for this product and for keepalived on hosts of the same kind.</summary>
public static class AddressesBenchmark
{
    private const int Sampled = 8;
    private const string Move = "planned move";
    private const string Standby = "standby (stop)";

    /// <summary>
    /// Between two moves: the removal of the old addresses, and the first repeated announcements, belong to the move before.
    /// </summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(2);

    /// <param name="families">"4", "6" or both.</param>
    public static void Run(int runs, int count, IReadOnlyList<string> families)
    {
        var rows = new List<string>();
        foreach (var family in families)
        {
            var addresses = Enumerable.Range(0, count).Select(i => VipCluster.Numbered(i, family == "6")).ToList();
            var product = Product(addresses, runs);
            var keepalived = Keepalived(addresses, runs);
            rows.AddRange(product.Keys.Select(how => FormattableString.Invariant(
                $"{count} IPv{family} | {how} | {product[how]} | {keepalived[how]} | {Ratio(how):0.00}")));

            double Ratio(string how) => product[how].Median / keepalived[how].Median;
        }

        Console.WriteLine(Machine.Describe());
        Console.WriteLine();
        Console.WriteLine($"Downtime in ms, min / median / max, of the worst of {Sampled} VIPs from first to last, probed every 2 ms.");
        Console.WriteLine("Keepalive and advert_int are 1 s. keepalived moves by a lower priority (track_file) and stops by SIGTERM.");
        Console.WriteLine();
        Console.WriteLine(Figures.Table("addresses", "VIPs | How | ClusterPortal | keepalived | Ratio", rows));
    }

    private static Dictionary<string, Series> Product(List<IPAddress> addresses, int runs)
    {
        using var cluster = new VipCluster();
        var resources = addresses.Select((a, i) => new IpResource { Name = $"ip{i}", Address = a.ToString(), Interface = "eth0" });
        cluster.Start([new Group { Name = "vips", Preferences = [new NodePreference("a", 100)], Resources = [.. resources] }]);
        return Measure("ClusterPortal", cluster, addresses, runs,
            host => cluster.Order(1, new ControlRequest("move", "vips", AgentCluster.NameOf(host))),
            host => cluster.Order(1, new ControlRequest(host == 2 ? "standby" : "online")));
    }

    private static Dictionary<string, Series> Keepalived(List<IPAddress> addresses, int runs)
    {
        using var cluster = new VipCluster();
        using var pair = new KeepalivedPair(cluster, addresses);
        return Measure("keepalived", cluster, addresses, runs, pair.Prefer, host => pair.RunPrimary(host == 1));
    }

    /// <param name="move">Brings the VIPs to this host.</param>
    /// <param name="standby">Takes host 1 out of service (2) or back into it (1).</param>
    private static Dictionary<string, Series> Measure(
        string name, VipCluster cluster, List<IPAddress> addresses, int runs, Action<int> move, Action<int> standby)
    {
        var samples = Enumerable.Range(0, Sampled).Select(i => addresses[i * (addresses.Count - 1) / (Sampled - 1)]).Distinct().ToList();
        using var client = new VipClient(cluster.Network, samples, TimeSpan.FromMilliseconds(2), OwnMachine.Pretend);
        var figures = new Dictionary<string, Series>(StringComparer.Ordinal) { [Move] = new(), [Standby] = new() };
        client.WaitFor(1);
        Thread.Sleep(Rest);
        for (var run = 1; run <= runs; run++)
        {
            Console.Error.WriteLine($"{name}, {samples[0]} and up, run {run} of {runs}");
            figures[Standby].Add(Downtime(standby, 2), twice: 0);
            Downtime(standby, 1);
            figures[Move].Add(Downtime(move, 2), twice: 0);
            figures[Move].Add(Downtime(move, 1), twice: 0);
        }

        return figures;

        double Downtime(Action<int> act, int host)
        {
            client.TakeDowntime();
            act(host);
            client.WaitFor(host);
            Thread.Sleep(Rest);
            return client.TakeDowntime().TotalMilliseconds;
        }
    }
}
