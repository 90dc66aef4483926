using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>Whether a VIP or virtual service answers the nodes that test it through the network.</summary>
public sealed record ServedStatus
{
    public required string Group { get; init; }

    /// <value>Null: a virtual service with a firewall mark, in a group without a VIP.</value>
    public string? Address { get; init; }

    /// <value>Null: this is about the VIP itself.</value>
    public string? Service { get; init; }

    public required ServedState State { get; init; }

    /// <value>The nodes and probes that get an answer.</value>
    public IReadOnlyList<string> AnsweredFor { get; set; } = [];

    /// <value>Those that no longer get one.</value>
    public IReadOnlyList<string> FailsFor { get; set; } = [];

    /// <value>Those among <see cref="AnsweredFor"/> that miss many answers.</value>
    public IReadOnlyList<string> LossyFor { get; set; } = [];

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
