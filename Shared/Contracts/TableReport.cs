using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>The director's table.</summary>
public sealed record TableReport
{
    /// <value>Where the table is kept, if the node has one.</value>
    public TableKind Kind { get; init; }

    /// <value>True: the table is in memory, and the demo's forwarder balances all its services with nftables.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Forwarded { get; init; }

    /// <value>The virtual services in the table.</value>
    public IReadOnlyList<ServiceReport> Services { get; init; } = [];

    /// <value>What others changed, field by field: <c>192.168.2.254:80, server 192.168.2.250:80: weight is 5, wanted 1</c>.</value>
    public IReadOnlyList<string> Drift { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedDrift { get => KeyedText.Of(Drift); init => Drift = KeyedText.Link(Drift, value); }

    /// <value>Sync daemons as <c>ipvsadm -L --daemon</c> shows them.</value>
    public IReadOnlyList<string> SyncDaemons { get; init; } = [];

    /// <value>
    /// Directors whose heartbeats arrive, but for 10 s nothing in the multicast group of the connection sync. Null: this node has no sync,
    /// or has only just started it; the others cannot expect to hear it then.
    /// </value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? SyncUnheard { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<TableKind>))]
public enum TableKind
{
    /// <summary>This node is no director.</summary>
    [JsonStringEnumMemberName("none")] None,

    /// <summary>The kernel's own.</summary>
    [JsonStringEnumMemberName("kernel")] Kernel,

    /// <summary>IPVS is not available: the agent keeps the table in memory.</summary>
    [JsonStringEnumMemberName("memory")] Memory,
}

/// <summary>A row of <c>ipvsadm -Ln</c> with what is behind it.</summary>
public sealed record ServiceReport
{
    /// <value>Its name in the topology; null for a service that someone else added.</value>
    public string? Name { get; init; }

    /// <value>TCP, UDP, SCTP or FWM.</value>
    public required string Protocol { get; init; }

    /// <value>What clients connect to: address:port, [address]:port or the mark.</value>
    public required string Local { get; init; }

    /// <value>The IPVS scheduler in use, such as wlc.</value>
    public required string Scheduler { get; init; }

    /// <value>Its options, as ipvsadm prints them after the scheduler.</value>
    public string Flags { get; init; } = "";

    /// <value>Its traffic counters and rates.</value>
    public Ipvs.IpvsStatistics? Statistics { get; init; }

    /// <value>When the counters were read, by the clock of <see cref="NodeReport.At"/>: in a large table many seconds before that.</value>
    public DateTimeOffset? ReadAt { get; init; }

    /// <value>What the kernel refuses of it and why; it is tried again by and by.</value>
    public IReadOnlyList<string> Refused { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedRefused { get => KeyedText.Of(Refused); init => Refused = KeyedText.Link(Refused, value); }

    /// <value>The real servers that are in the table now.</value>
    public IReadOnlyList<DestinationReport> Destinations { get; init; } = [];
}

public sealed record DestinationReport
{
    /// <value>The real server, as address:port.</value>
    public required string Remote { get; init; }

    /// <value>The forwarding method as ipvsadm prints it: Route, Masq, Tunnel or Local.</value>
    public required string Forward { get; init; }

    /// <value>Its weight in the table now. With 0 it gets no new clients.</value>
    public uint Weight { get; init; }

    /// <value>Established connections (ipvsadm: ActiveConn).</value>
    public uint ActiveConnections { get; init; }

    /// <value>Connections in any other state (ipvsadm: InActConn).</value>
    public uint InactiveConnections { get; init; }

    /// <value>Persistence entries that tie clients to it (ipvsadm: PersistConn).</value>
    public uint PersistentConnections { get; init; }

    /// <value>Its traffic counters and rates.</value>
    public Ipvs.IpvsStatistics? Statistics { get; init; }

    /// <value>It is the fallback server.</value>
    public bool Fallback { get; init; }
}

/// <summary>The newest result of one health check.</summary>
public sealed record CheckReport
{
    /// <value>The virtual service's name.</value>
    public required string Service { get; init; }

    /// <value>The checked server, as address:port.</value>
    public required string RealServer { get; init; }

    /// <value>What the director concludes from the latest checks.</value>
    public CheckState State { get; init; }

    /// <value>Since when it has been in that state.</value>
    public DateTimeOffset? Since { get; init; }

    /// <value>When the latest check ran.</value>
    public DateTimeOffset? At { get; init; }

    /// <value>How long the latest check took.</value>
    public double DurationMs { get; init; }

    /// <value>Failed checks since the last success.</value>
    public int FailuresInARow { get; init; }

    /// <value>The result in at most 200 characters, such as <c>http 200</c> or <c>connection refused</c>.</value>
    public string Detail { get; init; } = "";

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }

    /// <value>True if the server is down because it passes its check, but does not answer for the VIP.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? FailsSelfTest { get; init; }

    /// <value>After a failure: what the server said last, made readable, at most 200 characters.</value>
    public string? Said { get; init; }

    /// <value>When the server's TLS certificate expires. Null: it showed no certificate.</value>
    public DateTimeOffset? CertificateEnds { get; init; }

    /// <value>When that certificate became valid. Agents before 0.8.0 do not tell.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificateBegins { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<CheckState>))]
public enum CheckState
{
    [JsonStringEnumMemberName("unknown")] Unknown,
    [JsonStringEnumMemberName("up")] Up,

    /// <summary>Failing, not yet often enough to be taken out.</summary>
    [JsonStringEnumMemberName("failing")] Failing,
    [JsonStringEnumMemberName("down")] Down,
}
