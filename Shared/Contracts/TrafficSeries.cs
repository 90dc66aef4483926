namespace ClusterPortal.Shared.Contracts;

/// <summary>One value for each step. Null means that there is no data, which is not the same as no traffic.</summary>
/// <param name="RealServer">The server, as address:port; null for the whole service.</param>
/// <param name="ConnectionsPerSecond">The rate of new connections in each step.</param>
/// <param name="ActiveConnections">The established connections in each step.</param>
/// <param name="InPacketsPerSecond">The packet rate from clients.</param>
/// <param name="OutPacketsPerSecond">The packet rate to clients. Only NAT sends them through the director.</param>
/// <param name="InBytesPerSecond">The data rate from clients.</param>
/// <param name="OutBytesPerSecond">The data rate to clients. Only NAT sends them through the director.</param>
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
