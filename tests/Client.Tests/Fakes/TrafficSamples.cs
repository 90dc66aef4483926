using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests.Fakes;

public static class TrafficSamples
{
    private const int Steps = 60;

    private static readonly string[] Servers = ["192.168.2.252:80", "192.168.2.253:80"];

    public static FailoverReadiness AtRisk { get; } = new(FailoverReadiness.AtRisk, 5, 5,
    [
        new(ReadinessRisk.Path, "lan", ReadinessRisk.Outage, ["lvs"], "single-path",
            Sentence.Text($"If heartbeat path {"lan"} fails, {"lvs"} would run nowhere."),
            Sentence.Text($"It is the only heartbeat path. Add a second path on another interface and switch.")),
    ]);

    /// <summary>Without data for the first quarter of the range, and with a revision and a failover.</summary>
    public static TrafficHistory History(DateTimeOffset now, int hours, string? realServer)
    {
        var (from, step) = (now.AddHours(-hours), TimeSpan.FromHours(hours) / Steps);
        var servers = Servers.Select((name, i) => Series(name, 40 + (20 * i))).Where(s => realServer is null || s.RealServer == realServer);
        return new(from, (int)step.TotalSeconds, Series(null, 100), [.. servers])
        {
            RealServers = [.. Servers.Select(name => new ObservedServer(name, [new(from + (step * 15), now)]))],
            Marks = [new(from + (step * 25), TrafficMark.Revision, "12"), new(from + (step * 45), TrafficMark.Failover, "lvs-backup")],
        };
    }

    private static TrafficSeries Series(string? server, double size) => new(
        server, Wave(size), Wave(size * 3), Wave(size * 6), Wave(size * 4), Wave(size * 500), Wave(size * 9_000), Wave(size / 20));

    private static double?[] Wave(double size) =>
        [.. Enumerable.Range(0, Steps).Select(i => i < 15 ? (double?)null : Math.Round(size * (1 + (Math.Sin(i / 5.0) / 3)), 1))];
}
