using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>The director's table.</summary>
public sealed record TableReport
{
    public TableKind Kind { get; init; }

    /// <value>True: the table is in memory, and the demo's forwarder balances all its services with nftables.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Forwarded { get; init; }

    public IReadOnlyList<ServiceReport> Services { get; init; } = [];

    /// <value>What others changed, field by field: <c>192.168.2.254:80, server 192.168.2.250:80: weight is 5, wanted 1</c>.</value>
    public IReadOnlyList<string> Drift { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedDrift { get => KeyedText.Of(Drift); init => Drift = KeyedText.Link(Drift, value); }

    /// <value>Sync daemons as <c>ipvsadm -L --daemon</c> shows them.</value>
    public IReadOnlyList<string> SyncDaemons { get; init; } = [];

    /// <value>
    /// Directors whose heartbeats arrive, but for 10 s nothing in the multicast group of the connection sync. Null: this node has no sync,
    /// has only just started it, or is older than 0.4.0; the others cannot expect to hear it then.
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

    /// <summary>This kernel has no ip_vs: the agent keeps the table in memory.</summary>
    [JsonStringEnumMemberName("memory")] Memory,
}

/// <summary>A row of <c>ipvsadm -Ln</c> with what is behind it.</summary>
public sealed record ServiceReport
{
    /// <value>As in the topology; null for a foreign one.</value>
    public string? Name { get; init; }

    /// <value>TCP, UDP, SCTP or FWM.</value>
    public required string Protocol { get; init; }

    /// <value>address:port, [address]:port or the mark.</value>
    public required string Local { get; init; }

    public required string Scheduler { get; init; }

    /// <value>As ipvsadm prints them after the scheduler.</value>
    public string Flags { get; init; } = "";

    public Ipvs.IpvsStatistics? Statistics { get; init; }

    /// <value>When the counters were read, by the clock of <see cref="NodeReport.At"/>: in a large table many seconds before that.</value>
    public DateTimeOffset? ReadAt { get; init; }

    /// <value>What the kernel refuses of it and why; it is tried again by and by.</value>
    public IReadOnlyList<string> Refused { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedRefused { get => KeyedText.Of(Refused); init => Refused = KeyedText.Link(Refused, value); }

    public IReadOnlyList<DestinationReport> Destinations { get; init; } = [];
}

public sealed record DestinationReport
{
    public required string Remote { get; init; }

    /// <value>Route, Masq, Tunnel or Local.</value>
    public required string Forward { get; init; }

    public uint Weight { get; init; }

    public uint ActiveConnections { get; init; }

    public uint InactiveConnections { get; init; }

    public uint PersistentConnections { get; init; }

    public Ipvs.IpvsStatistics? Statistics { get; init; }

    /// <value>It is the fallback server.</value>
    public bool Fallback { get; init; }
}

/// <summary>The newest result of one health check.</summary>
public sealed record CheckReport
{
    /// <value>The virtual service's name.</value>
    public required string Service { get; init; }

    /// <value>address:port.</value>
    public required string RealServer { get; init; }

    public CheckState State { get; init; }

    /// <value>Since when it has been in that state.</value>
    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? At { get; init; }

    public double DurationMs { get; init; }

    public int FailuresInARow { get; init; }

    /// <value>e.g. <c>http 200</c>, <c>connection refused</c>, at most 200 characters.</value>
    public string Detail { get; init; } = "";

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }

    /// <value>After a failure: what the server said last, made readable, at most 200 characters.</value>
    public string? Said { get; init; }

    /// <value>Null: it showed no certificate.</value>
    public DateTimeOffset? CertificateEnds { get; init; }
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
