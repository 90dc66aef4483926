using System.Diagnostics;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Benchmarks.Soak;

/// <summary>
/// Starts agents again and again on one CPU. Each is asked for its report without pause while it joins, so that garbage collections begin
/// on real-time threads while an ordinary one is running. No agent may stop answering, and the owner must keep its lease.
/// </summary>
internal static class StartSoak
{
    private static readonly TimeSpan Questioning = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(60);

    public static int Run(int starts)
    {
        // The smallest budget that the collector accepts, in hexadecimal: eight times as many collections.
        string[] wrapper = ["taskset", "-c", FirstCpu(), "env", "DOTNET_GCgen0size=40000"];
        // A hang lasts for ever, so the times can be generous. Faster heartbeats alone saturate a guest on a busy machine.
        using var cluster = new LabCluster(new LabPlan(Hosts: 3, KeepaliveMs: 200, DeadtimeMs: 10_000) { Wrapper = _ => wrapper });
        cluster.WaitForAll(1);
        var (longest, done) = (TimeSpan.Zero, 0);
        string? failure = null;
        while (done < starts && failure is null)
        {
            var host = 2 + (done++ % 2);
            cluster.Kill(host);
            cluster.Start(host);
            if (TimeToJoin(cluster, host) is not { } took)
                failure = $"host {host} does not answer or join within {LongestStart.TotalSeconds} s";
            else if (cluster.Told(EventKind.LeaseLost) > 0)
                failure = "a node lost its lease";
            else
                longest = took > longest ? took : longest;
            if (done % 20 == 0 && failure is null)
                Console.WriteLine($"{done} of {starts}");
        }

        Console.WriteLine($"{done} starts on one CPU; the slowest joined after {longest.TotalSeconds:0.00} s");
        Console.WriteLine(failure ?? "no stall, no lost lease");
        if (failure is not null)
            Console.WriteLine(string.Join('\n',
                cluster.Network.Hosts.SelectMany(host => File.ReadLines(cluster.LogOf(host)).TakeLast(8))));
        return failure is null ? 0 : 1;
    }

    private static TimeSpan? TimeToJoin(LabCluster cluster, int host)
    {
        TimeSpan? joined = null;
        for (var time = Stopwatch.StartNew(); time.Elapsed < LongestStart;)
        {
            if (cluster.Ask(host, "report") is not { Length: > 0 } text)
                Thread.Sleep(10);
            else if (time.Elapsed > joined + Questioning)
                return joined;
            else if (joined is null && JsonSerializer.Deserialize(text, ContractJson.Default.NodeReport)!.Membership.ViewInstalled)
                joined = time.Elapsed;
        }

        return null;
    }

    private static string FirstCpu() =>
        File.ReadLines("/proc/self/status").First(line => line.StartsWith("Cpus_allowed_list:", StringComparison.Ordinal))
            .Split('\t', '-', ',')[1];
}
