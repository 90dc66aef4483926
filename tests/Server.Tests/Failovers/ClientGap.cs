namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Like a probe's gap, it runs from one answer to the next. Times are milliseconds of the simulation.</summary>
/// <param name="Lack">What the owner lacked at first.</param>
internal sealed record ClientGap(double FromMs, double ToMs, string Lack)
{
    /// <value>The first request that failed.</value>
    public double FirstFailedMs { get; init; }

    /// <value>From the first request that failed to the last.</value>
    public double FailedMs { get; init; }
}
