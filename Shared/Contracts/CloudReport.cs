using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>Whether a cloud can deliver a group's traffic to the node that runs it.</summary>
/// <param name="Group">The group whose traffic is meant.</param>
/// <param name="Address">The VIP of an attach command; null: the report is about the probe port.</param>
/// <param name="State">How far the attach command or the probe port has got.</param>
/// <param name="Detail">The last error.</param>
public sealed record CloudReport(string Group, string? Address, CloudState State, string Detail = "")
{
    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

[JsonConverter(typeof(JsonStringEnumConverter<CloudState>))]
public enum CloudState
{
    /// <summary>The VIP is attached, or the port is open.</summary>
    [JsonStringEnumMemberName("ready")] Ready,

    [JsonStringEnumMemberName("attaching")] Attaching,

    [JsonStringEnumMemberName("failed")] Failed,

    /// <summary>The VIP was attached, and the check has no answer now.</summary>
    [JsonStringEnumMemberName("unknown")] Unknown,
}
