using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>View, partition, quorum and lease as this node has them.</summary>
public sealed record MembershipReport
{
    /// <value>The partition this node computes, itself included.</value>
    public IReadOnlyList<string> Partition { get; init; } = [];

    public int Votes { get; init; }

    /// <value>How many votes make quorum.</value>
    public int VotesNeeded { get; init; }

    public int VotesTotal { get; init; }

    public bool Quorate { get; init; }

    /// <value>Null when no view is installed. Without quorum: the best of the partition, for display.</value>
    public string? Coordinator { get; init; }

    /// <value>0: none accepted.</value>
    public long ViewTerm { get; init; }

    public IReadOnlyList<string> ViewMembers { get; init; } = [];

    public bool ViewInstalled { get; init; }

    public bool MayRun { get; init; }

    /// <value>What is left of the right to run.</value>
    public double LeaseRemainingMs { get; init; }

    /// <value>What is left of this node's promises to nodes outside its view.</value>
    public IReadOnlyDictionary<string, double> PromisesMs { get; init; } = new SortedDictionary<string, double>(StringComparer.Ordinal);

    /// <value>Nodes that the topology no longer names and that may still run something; null: none.</value>
    public IReadOnlyList<string>? Removed { get; init; }

    public bool Standby { get; init; }

    public bool Maintenance { get; init; }
}

public sealed record PeerReport
{
    public required string Node { get; init; }

    /// <value>Heard both ways within deadtime.</value>
    public bool Up { get; init; }

    /// <value>Null: never.</value>
    public double? LastHeardMs { get; init; }

    public long Missed { get; init; }

    /// <value>Its last known incarnation; 0: none. Only for use inside the agent.</value>
    [JsonIgnore]
    public ulong Life { get; init; }

    public IReadOnlyList<PathReport> Paths { get; init; } = [];
}

/// <summary>One path to one peer, as this node hears it; the peer's own report tells the other direction.</summary>
public sealed record PathReport
{
    public required string Path { get; init; }

    public PathState State { get; init; }

    public double? LastHeardMs { get; init; }

    public double? RoundTripMs { get; init; }

    /// <value>How much the round trip varies, smoothed over sixteen packets (RFC 3550 section 6.4.1).</value>
    public double? JitterMs { get; init; }

    /// <value>Of the peer's latest 64 packets, those that did not come by this path.</value>
    public double? LossPercent { get; init; }

    public long Received { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<PathState>))]
public enum PathState
{
    /// <summary>Nothing was ever heard.</summary>
    [JsonStringEnumMemberName("unknown")] Unknown,
    [JsonStringEnumMemberName("up")] Up,

    /// <summary>This node hears the peer; the peer does not hear this node.</summary>
    [JsonStringEnumMemberName("receive-only")] ReceiveOnly,
    [JsonStringEnumMemberName("down")] Down,
}
