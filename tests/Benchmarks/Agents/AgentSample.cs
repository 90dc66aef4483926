using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Benchmarks.Agents;

/// <summary>What one agent has spent so far, or between two moments.</summary>
internal sealed record AgentSample
{
    public required double Seconds { get; init; }

    public required double ProcessSeconds { get; init; }

    /// <value>Of the thread that owns heartbeats and gates.</value>
    public required double LoopSeconds { get; init; }

    public required long Packets { get; init; }

    public required double Allocated { get; init; }

    public required double ResidentMegabytes { get; init; }

    public required IReadOnlyList<LatenessBucket> Lateness { get; init; }

    public static AgentSample Of(LabCluster cluster, int host)
    {
        var process = cluster[host].Id;
        var report = JsonSerializer.Deserialize(cluster.Ask(host, "report"), ContractJson.Default.NodeReport)!;
        long Counter(string name) => report.Counters.TryGetValue(name, out var value) ? value : 0;
        var tasks = Directory.GetDirectories($"/proc/{process}/task").ToDictionary(task => task, Nanoseconds);
        return new AgentSample
        {
            Seconds = Stopwatch.GetTimestamp() / (double)Stopwatch.Frequency,
            ProcessSeconds = tasks.Values.Sum() / 1e9,
            LoopSeconds = tasks.First(task => File.ReadAllText(task.Key + "/comm").Trim() == "loop").Value / 1e9,
            // On one path a packet for each of the others, on the other path one for all.
            Packets = (Counter("heartbeats-sent") * cluster.Network.Hosts.Count()) + Counter("heard") + Counter("copies"),
            Allocated = Counter("loop-allocated-bytes"),
            ResidentMegabytes = Resident(process),
            Lateness = report.LoopLateness,
        };
    }

    public AgentSample Since(AgentSample before) => this with
    {
        Seconds = Seconds - before.Seconds,
        ProcessSeconds = ProcessSeconds - before.ProcessSeconds,
        LoopSeconds = LoopSeconds - before.LoopSeconds,
        Packets = Packets - before.Packets,
        Allocated = Allocated - before.Allocated,
        Lateness = [.. Lateness.Zip(before.Lateness, (now, then) => now with { Count = now.Count - then.Count })],
    };

    /// <summary>Time on a processor: the first field of schedstat (Documentation/scheduler/sched-stats.rst).</summary>
    private static double Nanoseconds(string task) => double.Parse(File.ReadAllText(task + "/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);

    public static double Resident(int process) => Megabytes(process, "VmRSS");

    /// <param name="field">See proc_pid_status(5).</param>
    public static double Megabytes(int process, string field) => double.Parse(
        File.ReadLines($"/proc/{process}/status").Select(line => line.Split(':')).First(line => line[0] == field)[1][..^2],
        CultureInfo.InvariantCulture) / 1024;
}
