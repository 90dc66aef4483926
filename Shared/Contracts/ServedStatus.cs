using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>Whether a VIP or virtual service answers the nodes that test it through the network.</summary>
public sealed record ServedStatus
{
    /// <value>The group that holds the VIP.</value>
    public required string Group { get; init; }

    /// <value>The tested VIP. Null: a virtual service with a firewall mark, in a group without a VIP.</value>
    public string? Address { get; init; }

    /// <value>The virtual service's name. Null: this is about the VIP itself.</value>
    public string? Service { get; init; }

    /// <value>What the tests of all nodes and probes add up to.</value>
    public required ServedState State { get; init; }

    /// <value>What shows that it is served; null: it is not, or nobody can tell.</value>
    public ServedEvidence? Evidence { get; init; }

    /// <value>The nodes and probes that get an answer.</value>
    public IReadOnlyList<string> AnsweredFor { get; set; } = [];

    /// <value>Those that no longer get one.</value>
    public IReadOnlyList<string> FailsFor { get; set; } = [];

    /// <value>Those among <see cref="AnsweredFor"/> that miss many answers.</value>
    public IReadOnlyList<string> LossyFor { get; set; } = [];

    /// <value>What its message is about, if the remedy depends on that.</value>
    internal ServedFault Fault { get; init; }

    /// <value>The real servers whose clients stall while those of others do not.</value>
    internal IReadOnlyList<string> StalledServers { get; init; } = [];

    /// <value>By the portal's clock: the last answer, or else the last report of a failure. Null while it is unverified.</value>
    public DateTimeOffset? At { get; init; }

    /// <value>By the portal's clock: since when they have seen this state. Null while it is unverified.</value>
    public DateTimeOffset? Since { get; init; }

    /// <value>Who saw what, or why nobody can tell. In English.</value>
    public required string Message { get; init; }

    public KeyedMessage? KeyedMessage { get => KeyedText.Of(Message); init => Message = KeyedText.Link(Message, value); }
}

[JsonConverter(typeof(JsonStringEnumConverter<ServedState>))]
public enum ServedState
{
    [JsonStringEnumMemberName("unverified")] Unverified,
    [JsonStringEnumMemberName("served")] Served,
    [JsonStringEnumMemberName("not-served")] NotServed,
}

/// <summary>From the weakest to the strongest.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ServedEvidence>))]
public enum ServedEvidence
{
    /// <summary>ARP or neighbour discovery. Many VIPs take turns, so this comes and goes.</summary>
    [JsonStringEnumMemberName("neighbour")] Neighbour,
    [JsonStringEnumMemberName("ping")] Ping,

    /// <summary>The owner sees clients complete connections. This comes and goes with the clients.</summary>
    [JsonStringEnumMemberName("traffic")] Traffic,

    /// <summary>The port accepts connections, or answers with an error status that the check tolerates.</summary>
    [JsonStringEnumMemberName("port")] Port,

    /// <summary>The path of the group's HTTP condition answers at the VIP.</summary>
    [JsonStringEnumMemberName("health-path")] HealthPath,

    /// <summary>A declared client check gets its answer from the service.</summary>
    [JsonStringEnumMemberName("check")] Check,
}
