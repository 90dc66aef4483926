using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Scale;

/// <summary>The CPU time of the agent's commands in a cluster of three real agents without a portal.</summary>
internal static class NodeScaleBenchmark
{
    private const int Runs = 3;

    private static readonly ClusterSize[] Sizes =
        [new("25 groups", Groups: 25), new("255 groups", Groups: 255), new("100 VIPs", Vips: 100), new("1,000 VIPs", Vips: 1_000 - Runs)];

    /// <param name="row">A part of the labels of the rows to measure.</param>
    public static void Run(string row)
    {
        var rows = Sizes.Where(size => size.Label.Contains(row, StringComparison.Ordinal)).Select(Measure);
        Console.WriteLine(Figures.Table("scale-node", "On a node, ms of CPU | Plan | Apply | Status", rows));
    }

    private static string Measure(ClusterSize size)
    {
        using var cluster = new VipCluster();
        var file = cluster.PathOf("topology.json");
        File.WriteAllText(file, CanonicalJson.Write(size.Topology()));
        Form(cluster, file);
        List<double> plans = [], applies = [], statuses = [];
        for (var run = 1; run <= Runs; run++)
        {
            File.WriteAllText(file, CanonicalJson.Write(size.Topology(addedVips: run)));
            plans.Add(CpuMs(cluster, $"apply -f {file} --dry-run"));
            applies.Add(CpuMs(cluster, $"apply -f {file} --allow none"));
            statuses.Add(CpuMs(cluster, "status"));
        }

        return FormattableString.Invariant($"{size.Label} | {Median(plans):0} | {Median(applies):0} | {Median(statuses):0}");
    }

    private static void Form(VipCluster cluster, string file)
    {
        cluster.Command(1, $"init --node n1 -f {file}");
        cluster.Start(1);
        cluster.WaitForStatus(1, "DOWN");
        foreach (var host in (int[])[2, 3])
        {
            cluster.Command(host, $"join < {cluster.StateOf(1)}/standalone/join-secret");
            cluster.Start(host);
        }

        cluster.WaitForStatus(1, "partition   n1 n2 n3 (");
        cluster.Until(AllRun, "the groups do not start");

        bool AllRun() => cluster.Network.Hosts.SelectMany(host => cluster.Report(host).Groups)
            .GroupBy(group => group.Group, group => group.State, StringComparer.Ordinal)
            .All(states => states.Contains(GroupState.Started));
    }

    private static double CpuMs(VipCluster cluster, string arguments)
    {
        var command = $"{string.Join(' ', AgentProgram.Command)} {arguments} --state-dir {cluster.StateOf(1)}";
        var output = cluster.Run(1, $"LC_ALL=C TIMEFORMAT='%U %S' bash -c 'time {command}' 2>&1");
        var seconds = output.TrimEnd().Split('\n')[^1].Split(' ');
        return seconds.Sum(part => double.Parse(part, CultureInfo.InvariantCulture)) * 1_000;
    }

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);
}
