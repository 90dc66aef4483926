using System.Text.Json.Serialization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// What an agent's process tells the one that takes its place at once, on the same machine since the same boot: a planned restart, an upgrade.
/// The new process is a new incarnation and agrees on a view anew; meanwhile everything runs on under the old lease, and every promise that the
/// old one gave is kept. Moments are readings of CLOCK_BOOTTIME, which both share.
/// </summary>
public sealed record NodeHandover
{
    /// <value>The end of the right to run, which the new process has until its own begins.</value>
    public required Instant LeaseEnd { get; init; }

    /// <value>Until when any packet ever sent may give the right to run.</value>
    public required Instant LongestLeaseEnd { get; init; }

    /// <value>No term up to this one is accepted again.</value>
    public required ulong HighestTerm { get; init; }

    /// <value>Also when a failure made it so, which no disk knows.</value>
    public bool Standby { get; init; }

    /// <value>What the ping groups answered last: who seemed to reach none would lose its groups. Null: an older agent does not say.</value>
    public PingScoreChanged? Ping { get; init; }

    /// <value>Until when this node takes part in no takeover from another, by its name.</value>
    [JsonPropertyName("promises")]
    public required IReadOnlyDictionary<string, Instant> OpenGrants { get; init; }

    /// <value>Whom the old process heard, so that the new one's first word is not that it hears nobody.</value>
    public required IReadOnlyList<PeerHandover> Peers { get; init; }

    public required IReadOnlyList<GroupHandover> Groups { get; init; }

    /// <value>Where operators want groups, as a coordinator knows it.</value>
    [JsonPropertyName("wishes")]
    public required IReadOnlyDictionary<string, string> Moves { get; init; }
}

/// <param name="Packet">The newest heartbeat believed, as on the wire.</param>
/// <param name="EchoedSentAt">When this node sent the latest packet that the peer has echoed.</param>
public sealed record PeerHandover(
    string Node, byte[] Packet, [property: JsonPropertyName("heardAt")] Instant ReceivedAt, Instant EchoedSentAt);

/// <summary>A group as it stands: started, or idle with its failures.</summary>
public sealed record GroupHandover(string Group, GroupState State, uint Attempt, ulong ObeyedTerm,
    uint ObeyedNumber, int FailCount, Instant FailedAt, string? Error)
{
    /// <value>Holds until the new process has looked at the conditions itself.</value>
    public Eligibility Eligibility { get; init; }
}
