using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Client.Model.Services;

/// <summary>Adds up the counters that active-active directors have for one service.</summary>
internal static class DirectorSum
{
    /// <param name="isSynced">Each director has a copy of every connection, so connections are not added up.</param>
    public static ServiceReport Of(ServiceReport a, ServiceReport b, bool isSynced) => a with
    {
        Statistics = Of(a.Statistics, b.Statistics),
        Destinations = [.. a.Destinations.Concat(b.Destinations)
            .GroupBy(d => d.Remote, StringComparer.Ordinal).Select(d => d.Aggregate((one, other) => Of(one, other, isSynced)))],
    };

    private static DestinationReport Of(DestinationReport a, DestinationReport b, bool isSynced) => a with
    {
        Statistics = Of(a.Statistics, b.Statistics),
        ActiveConnections = a.ActiveConnections + (isSynced ? 0 : b.ActiveConnections),
        InactiveConnections = a.InactiveConnections + (isSynced ? 0 : b.InactiveConnections),
    };

    private static IpvsStatistics? Of(IpvsStatistics? a, IpvsStatistics? b) => a is null || b is null ? a ?? b : new()
    {
        Connections = a.Connections + b.Connections,
        InPackets = a.InPackets + b.InPackets,
        OutPackets = a.OutPackets + b.OutPackets,
        InBytes = a.InBytes + b.InBytes,
        OutBytes = a.OutBytes + b.OutBytes,
        ConnectionsPerSecond = a.ConnectionsPerSecond + b.ConnectionsPerSecond,
        InPacketsPerSecond = a.InPacketsPerSecond + b.InPacketsPerSecond,
        OutPacketsPerSecond = a.OutPacketsPerSecond + b.OutPacketsPerSecond,
        InBytesPerSecond = a.InBytesPerSecond + b.InBytesPerSecond,
        OutBytesPerSecond = a.OutBytesPerSecond + b.OutBytesPerSecond,
    };
}
