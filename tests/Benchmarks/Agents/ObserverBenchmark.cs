using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Agents;

/// <summary>What the client tests of 1,000 VIPs cost a member: the CPU time of its whole agent, with and without them.</summary>
internal static class ObserverBenchmark
{
    private const int Pinged = 128;
    private const int Vips = 1_000;
    private const int Member = 3;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    public static void Run() => Console.Out.WriteLine(
        Figures.Table("observer", "A member's CPU with 1,000 VIPs | Tests off | Tests on", [Row(ipv6: false), Row(ipv6: true)]));

    private static string Row(bool ipv6) => string.Create(CultureInfo.InvariantCulture,
        $"{(ipv6 ? "IPv6" : "IPv4")} | {Share(ipv6, isTested: false):0.00 %} | {Share(ipv6, isTested: true):0.00 %}");

    private static double Share(bool ipv6, bool isTested)
    {
        using var cluster = new VipCluster();
        var vips = Enumerable.Range(0, Vips)
            .Select(i => new IpResource { Name = $"v{i}", Address = $"{VipCluster.Numbered(i, ipv6)}", Interface = "eth0" });
        cluster.Start([new() { Name = "web", Resources = [.. vips], ClientCheck = isTested ? null : new() { Type = CheckType.Off } }]);
        cluster.Until(() => cluster.TryReport(1)?.Addresses.Count(vip => vip.Set) == Vips, "not all VIPs are up");
        for (var pinged = 1; isTested && pinged <= Pinged; pinged++)
            cluster.Until(() => Answered() >= pinged, "the next VIP has not had its turn");
        var (before, began) = (cluster[Member].TotalProcessorTime, Stopwatch.GetTimestamp());
        Thread.Sleep(Period);
        return (cluster[Member].TotalProcessorTime - before) / Stopwatch.GetElapsedTime(began);

        int? Answered() => cluster.TryReport(Member)?.Observations?
            .Where(seen => seen is { Test: ClientTest.Echo, State: ObservationState.Answered }).Sum(seen => seen.Addresses.Count);
    }
}
