namespace ClusterPortal.Shared.Ipvs;

/// <summary>Counters and rates of a service or destination (linux/ip_vs.h IPVS_STATS_ATTR_*).</summary>
public sealed record IpvsStatistics
{
    /// <value>Connections scheduled so far.</value>
    public ulong Connections { get; init; }

    /// <value>Packets from clients so far.</value>
    public ulong InPackets { get; init; }

    /// <value>Packets to clients so far. Only NAT sends them through the director.</value>
    public ulong OutPackets { get; init; }

    /// <value>Bytes from clients so far.</value>
    public ulong InBytes { get; init; }

    /// <value>Bytes to clients so far. Only NAT sends them through the director.</value>
    public ulong OutBytes { get; init; }

    /// <value>The kernel's estimate of the rate of new connections.</value>
    public ulong ConnectionsPerSecond { get; init; }

    /// <value>The estimated packet rate from clients.</value>
    public ulong InPacketsPerSecond { get; init; }

    /// <value>The estimated packet rate to clients.</value>
    public ulong OutPacketsPerSecond { get; init; }

    /// <value>The estimated data rate from clients.</value>
    public ulong InBytesPerSecond { get; init; }

    /// <value>The estimated data rate to clients.</value>
    public ulong OutBytesPerSecond { get; init; }
}

/// <summary>What is measured of a destination, apart from what is set.</summary>
public sealed record IpvsDestinationCounters(uint ActiveConnections, uint InactiveConnections, uint PersistentConnections, IpvsStatistics Statistics);

/// <summary>A table with its counters, keyed as the table is.</summary>
public sealed record IpvsReading(
    IpvsTable Table,
    IReadOnlyDictionary<IpvsServiceKey, IpvsStatistics> Services,
    IReadOnlyDictionary<(IpvsServiceKey Service, IpvsDestinationKey Destination), IpvsDestinationCounters> Destinations);
