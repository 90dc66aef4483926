using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>View, partition, quorum and lease as this node has them.</summary>
public sealed record MembershipReport
{
    /// <value>The partition this node computes, itself included.</value>
    public IReadOnlyList<string> Partition { get; init; } = [];

    /// <value>The votes in this node's partition.</value>
    public int Votes { get; init; }

    /// <value>How many votes make quorum.</value>
    public int VotesNeeded { get; init; }

    /// <value>The votes of the whole cluster.</value>
    public int VotesTotal { get; init; }

    /// <value>The partition has quorum.</value>
    public bool Quorate { get; init; }

    /// <value>
    /// The node that places the groups. Null when no view is installed. Without quorum: the best of the partition, for display.
    /// </value>
    public string? Coordinator { get; init; }

    /// <value>The number of the accepted view, which rises with each new one; 0: none.</value>
    public long ViewTerm { get; init; }

    /// <value>The nodes in that view.</value>
    public IReadOnlyList<string> ViewMembers { get; init; } = [];

    /// <value>The view is agreed and in force.</value>
    public bool ViewInstalled { get; init; }

    /// <value>The node holds a lease, which is the right to run groups.</value>
    public bool MayRun { get; init; }

    /// <value>What is left of the right to run.</value>
    public double LeaseRemainingMs { get; init; }

    /// <value>What is left of this node's promises to nodes outside its view.</value>
    public IReadOnlyDictionary<string, double> PromisesMs { get; init; } = new SortedDictionary<string, double>(StringComparer.Ordinal);

    /// <value>Nodes that the topology no longer names and that may still run something; null: none.</value>
    public IReadOnlyList<string>? Removed { get; init; }

    /// <value>The node votes, but may run nothing.</value>
    public bool Standby { get; init; }

    /// <value>The resource whose <c>onFail</c> is the only reason for the standby. A change of that resource ends the standby.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StandbyResource { get; init; }

    /// <value>Nothing on the node is started, stopped or moved.</value>
    public bool Maintenance { get; init; }
}

public sealed record PeerReport
{
    /// <value>The peer's name.</value>
    public required string Node { get; init; }

    /// <value>Heard both ways within deadtime.</value>
    public bool Up { get; init; }

    /// <value>The time since its last heartbeat on any path; null: never.</value>
    public double? LastHeardMs { get; init; }

    /// <value>How many of its heartbeats this agent has missed in all.</value>
    public long Missed { get; init; }

    /// <value>
    /// How long a confirmation that it is off would take to count, because it may still hold or stop its services. Null: it is up, that
    /// time is over, or the agent is older than 0.8.0.
    /// </value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ConfirmationWaitMs { get; init; }

    /// <value>Its last known incarnation; 0: none. Only for use inside the agent.</value>
    [JsonIgnore]
    public ulong Life { get; init; }

    /// <value>Null while it is up, or if it was never heard. Only for use inside the agent.</value>
    [JsonIgnore]
    public LastWord? LastWord { get; init; }

    /// <value>How it is heard on each heartbeat path.</value>
    public IReadOnlyList<PathReport> Paths { get; init; } = [];
}

/// <summary>What the last heartbeat of a lost peer showed.</summary>
/// <param name="AliveAtTicks">By this node's boot clock: when the peer was certainly still running.</param>
/// <param name="Groups">Those that it ran.</param>
public sealed record LastWord(long AliveAtTicks, IReadOnlyList<string> Groups);

/// <summary>One path to one peer, as this node hears it; the peer's own report tells the other direction.</summary>
public sealed record PathReport
{
    /// <value>The heartbeat path's name.</value>
    public required string Path { get; init; }

    /// <value>Whether the peer's heartbeats arrive on it.</value>
    public PathState State { get; init; }

    /// <value>The time since the last one arrived; null: never.</value>
    public double? LastHeardMs { get; init; }

    /// <value>The time to the peer and back; null: not measured.</value>
    public double? RoundTripMs { get; init; }

    /// <value>How much the round trip varies, smoothed over sixteen packets (RFC 3550 section 6.4.1).</value>
    public double? JitterMs { get; init; }

    /// <value>Of the peer's latest 64 packets, those that did not come by this path.</value>
    public double? LossPercent { get; init; }

    /// <value>How many of the peer's packets have arrived on it.</value>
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
