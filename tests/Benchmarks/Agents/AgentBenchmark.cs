using System.Globalization;

namespace ClusterPortal.Benchmarks.Agents;

/// <summary>What agents cost while nothing happens: clusters of several sizes, each with two paths, on hosts of their own.</summary>
internal static class AgentBenchmark
{
    private static readonly int[] Keepalives = [1_000, 100];
    private static readonly TimeSpan Warm = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(20);

    public static void Run(IReadOnlyList<int> sizes)
    {
        FootprintBenchmark.Run();
        if (sizes.Count == 0)
            return;
        Console.Out.WriteLine("The mean of all agents of a cluster; processor time in percent of one. A packet is a datagram sent or received; bytes are those that the loop's thread allocates.");
        Console.Out.WriteLine();
        Console.Out.WriteLine("| nodes | keepalive | packets/s | processor | of it the loop | µs per packet | bytes per packet | resident | late: 99 % | worst |");
        Console.Out.WriteLine("|---|---|---|---|---|---|---|---|---|---|");
        var lateness = new List<string>();
        foreach (var size in sizes)
        {
            foreach (var keepalive in Keepalives)
                lateness.Add(Measure(size, keepalive));
        }

        Console.Out.WriteLine();
        lateness.ForEach(Console.Out.WriteLine);
        Console.Out.WriteLine();
        Console.Out.WriteLine(Machine.Describe());
    }

    /// <summary>Answers the histogram.</summary>
    private static string Measure(int size, int keepalive)
    {
        using var cluster = new LabCluster(new LabPlan(size, keepalive, 3 * keepalive));
        foreach (var host in cluster.Network.Hosts)
            cluster.WaitForAll(host);
        Thread.Sleep(Warm);
        var before = cluster.Network.Hosts.Select(host => AgentSample.Of(cluster, host)).ToList();
        Thread.Sleep(Period);
        var spent = cluster.Network.Hosts.Select((host, i) => AgentSample.Of(cluster, host).Since(before[i])).ToList();
        var (seconds, packets) = (spent.Sum(s => s.Seconds), (double)spent.Sum(s => s.Packets));
        var late = new Histogram(spent.Select(s => s.Lateness));
        Console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"| {size} | {keepalive / 1000.0} s | {packets / seconds:0} | {spent.Sum(s => s.ProcessSeconds) / seconds:0.00 %} | {spent.Sum(s => s.LoopSeconds) / seconds:0.00 %} | {spent.Sum(s => s.LoopSeconds) / packets * 1e6:0.0} | {spent.Sum(s => s.Allocated) / packets:0} | {spent.Max(s => s.ResidentMegabytes):0} MB | {late.Below(0.99)} | {late.Below(1)} |"));
        return $"{size} nodes at {keepalive / 1000.0} s, deadlines met late by: {late}";
    }
}
