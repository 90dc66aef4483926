namespace ClusterPortal.Shared.Topology;

/// <summary>
/// The share of a cloud's request limit that the checks of attach commands may use. The rest is left to failovers and other programs.
/// </summary>
/// <param name="Program">The file name of the packaged script, by which a command is recognised.</param>
public sealed record CloudBudget(string Provider, string Program, int RequestsPerHour)
{
    /// <summary>The owner checks this many times as often as all standbys together.</summary>
    public const int OwnerChecksPerStandbyCheck = 3;

    private const double WithStandbys = 1 + (1.0 / OwnerChecksPerStandbyCheck);

    /// <summary>Hetzner allows a project 3,600 requests an hour, and EC2 an account 20 reading requests a second.</summary>
    public static IReadOnlyList<CloudBudget> All { get; } = [new("Hetzner", "hetzner-floating-ip", 2_400), new("AWS", "aws-route", 18_000)];

    /// <summary>Null: the command is none of the packaged scripts.</summary>
    public static CloudBudget? Of(IpResource vip) => All.FirstOrDefault(budget => budget.RequestsOf(vip) > 0);

    /// <summary>The owner's: as declared, unless the cluster's checks would exceed the budget.</summary>
    public static TimeSpan CheckInterval(ClusterTopology topology, IpResource vip)
    {
        var declared = TimeSpan.FromMilliseconds(vip.MonitorIntervalMs);
        return declared > TimeSpan.Zero && Of(vip) is { } budget && budget.Demand(topology) > budget.RequestsPerHour
            && budget.FairInterval(topology) is var fair && fair > declared ? fair : declared;
    }

    /// <summary>Requests in an hour at the declared intervals.</summary>
    public long Demand(ClusterTopology topology) => (long)Math.Round(WithStandbys * Vips(topology).Where(vip => vip.MonitorIntervalMs > 0)
        .Sum(vip => (double)RequestsOf(vip) * TimeSpan.MillisecondsPerHour / vip.MonitorIntervalMs));

    /// <summary>The shortest interval that all of this provider's VIPs can have.</summary>
    public TimeSpan FairInterval(ClusterTopology topology) => TimeSpan.FromMilliseconds(
        Math.Ceiling(WithStandbys * Vips(topology).Sum(RequestsOf) * TimeSpan.MillisecondsPerHour / RequestsPerHour));

    private static IEnumerable<IpResource> Vips(ClusterTopology topology)
    {
        return topology.Groups.Where(group => !group.Disabled).SelectMany(group => group.Resources.OfType<IpResource>())
            .Where(vip => vip is { Attach: not null, Disabled: not true });
    }

    /// <summary>One for each ID in the script's first argument. A wrapper such as env or timeout may stand before the script.</summary>
    private int RequestsOf(IpResource vip) =>
        vip.Attach?.SkipWhile(word => Path.GetFileName(word) != Program).ElementAtOrDefault(1)?.Split(',').Length ?? 0;
}
