namespace ClusterPortal.Shared.Contracts;

/// <summary>One value for each step. Null means that there is no data, which is not the same as no traffic.</summary>
/// <param name="RealServer">address:port; null for the whole service.</param>
/// <param name="CheckMs">How long successful health checks took.</param>
public sealed record TrafficSeries(
    string? RealServer,
    IReadOnlyList<double?> ConnectionsPerSecond,
    IReadOnlyList<double?> ActiveConnections,
    IReadOnlyList<double?> InPacketsPerSecond,
    IReadOnlyList<double?> OutPacketsPerSecond,
    IReadOnlyList<double?> InBytesPerSecond,
    IReadOnlyList<double?> OutBytesPerSecond,
    IReadOnlyList<double?> CheckMs);
