namespace ClusterPortal.Shared.Contracts;

/// <summary>A virtual service's traffic. Value i of a series is the mean of the step that begins i steps after the start.</summary>
/// <param name="From">The start of the first step.</param>
/// <param name="StepSeconds">The time that each value covers.</param>
/// <param name="Total">The whole service.</param>
/// <param name="Servers">The real server that was asked for, or else the eight busiest.</param>
public sealed record TrafficHistory(DateTimeOffset From, int StepSeconds, TrafficSeries Total, IReadOnlyList<TrafficSeries> Servers)
{
    /// <summary>The longest range: seven days.</summary>
    public const int MostHours = 168;

    /// <value>Every real server that has data in the range.</value>
    public IReadOnlyList<ObservedServer> RealServers { get; init; } = [];

    /// <value>Failovers, starts and revisions in the range, oldest first.</value>
    public IReadOnlyList<TrafficMark> Marks { get; init; } = [];
}
