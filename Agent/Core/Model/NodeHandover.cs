using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// The state that one process of the agent hands to the next in a planned restart. The new process is a new incarnation and needs a new
/// view. Meanwhile the groups run on the old lease, and the old grants are honoured. Both processes share CLOCK_BOOTTIME. Other releases
/// read this as JSON, so the names there must stay.
/// </summary>
public sealed record NodeHandover
{
    /// <value>The end of the old lease, which the new process uses until it has its own.</value>
    public required Instant LeaseEnd { get; init; }

    /// <value>The latest lease end that any packet sent so far has requested.</value>
    public required Instant LongestLeaseEnd { get; init; }

    /// <value>No term up to this one is accepted again.</value>
    public required ulong HighestTerm { get; init; }

    /// <value>Includes a standby that a failure caused, which is not on disk.</value>
    public bool Standby { get; init; }

    /// <value>The last ping result, without which the node would lose its groups.</value>
    public PingScoreChanged? Ping { get; init; }

    /// <value>The watchdog timeout on which peers may rely while the old lease lasts. Zero: none.</value>
    public TimeSpan Watchdog { get; init; }

    /// <value>By node: when the grants to it expire.</value>
    [JsonPropertyName("promises")]
    public required IReadOnlyDictionary<string, Instant> OpenGrants { get; init; }

    /// <value>The live peers, so that the first heartbeat of the new process does not report them as down.</value>
    public required IReadOnlyList<PeerHandover> Peers { get; init; }

    public required IReadOnlyList<GroupHandover> Groups { get; init; }

    /// <value>They may be newer than those on disk.</value>
    public IReadOnlyList<ServedYield>? Yields { get; init; }

    /// <value>Operators' moves: the target of each group.</value>
    [JsonPropertyName("wishes")]
    public required IReadOnlyDictionary<string, string> Moves { get; init; }
}

/// <param name="Packet">The last heartbeat accepted, as on the wire.</param>
/// <param name="EchoedSentAt">When this node sent the latest packet that the peer has echoed.</param>
public sealed record PeerHandover(
    string Node, byte[] Packet, [property: JsonPropertyName("heardAt")] Instant ReceivedAt, Instant EchoedSentAt)
{
    /// <value>Bit i: the peer's packets arrive on path i.</value>
    public byte PathsIn { get; init; }

    /// <value>Bit i: the peer receives this node's packets on path i.</value>
    public byte PathsOut { get; init; }
}

/// <summary>A group that is started, or idle with its failures.</summary>
public sealed record GroupHandover(string Group, GroupState State, uint Attempt, ulong ObeyedTerm,
    uint ObeyedNumber, int FailCount, Instant FailedAt, string? Error)
{
    /// <value>Holds until the new process has looked at the conditions itself.</value>
    public Eligibility Eligibility { get; init; }

    /// <value>What runs; null if the group is idle.</value>
    [JsonIgnore]
    public Group? RunsAs { get; init; }

    /// <value><see cref="RunsAs"/> in the topology's own JSON.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RunsAsJson
    {
        get => RunsAs is null ? null : JsonSerializer.Serialize(RunsAs, ContractJson.Default.Group);
        init => RunsAs = value is null ? null : JsonSerializer.Deserialize(value, ContractJson.Default.Group);
    }
}
