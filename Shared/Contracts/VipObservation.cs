using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>What one test shows a node about some VIPs of a group. VIPs with the same result share an entry.</summary>
/// <param name="Group">The group that holds the VIPs.</param>
/// <param name="Test">How the node tests them.</param>
/// <param name="State">The test's result.</param>
public sealed record VipObservation(string Group, ClientTest Test, ObservationState State)
{
    /// <value>The VIPs with this result.</value>
    public IReadOnlyList<string> Addresses { get; set; } = [];

    /// <value>The virtual service whose client check this is; null: the test is the group's.</value>
    public string? Service { get; init; }

    /// <value>The TCP port of a check.</value>
    public int? Port { get; init; }

    /// <value>What the answer to a check shows.</value>
    public ServedEvidence? Shows { get; init; }

    /// <value>How far a failed test gets.</value>
    public TestFailure? Failure { get; init; }

    /// <value>True if a failed check gets an ICMP error, as from a firewall that rejects it.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Rejected { get; init; }

    /// <value>The owner that fails the test; null: the node knows of none.</value>
    public string? Owner { get; init; }

    /// <value>The test has succeeded on this node: over its present path, or before the node lost its path or got the VIP.</value>
    public bool Worked { get; init; }

    /// <value>The node's interface has a carrier, but receives no frames from anyone.</value>
    public bool LinkSilent { get; init; }

    /// <value>The test was steady, and now keeps missing answers, each time too briefly to fail.</value>
    public bool Lossy { get; init; }

    /// <value>True if a probe asks this VIP at least ten times a second and gets answers, so that it would report a gap.</value>
    public bool? MeasuresDowntime { get; init; }

    /// <value>The node reaches the VIP without a router.</value>
    public bool OnLink { get; init; }

    /// <value>By the node's clock: when the test began to succeed or to fail.</value>
    public DateTimeOffset? Since { get; init; }

    /// <value>By the node's clock: each of these VIPs has answered a test that began then or later. Null: they do not answer.</value>
    public DateTimeOffset? AnsweredAt { get; init; }

    /// <value>When the TLS certificate that the check was shown expires. Null: it saw none.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificateEnds { get; init; }

    /// <value>When that certificate became valid. Agents before 0.8.0 do not tell.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificateBegins { get; init; }

    /// <value>Why the test fails or cannot run, or how many requests a probe loses.</value>
    public string? Detail { get; init; }

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

[JsonConverter(typeof(JsonStringEnumConverter<ClientTest>))]
public enum ClientTest
{
    /// <summary>ARP or neighbour discovery.</summary>
    [JsonStringEnumMemberName("neighbour")] Neighbour,
    [JsonStringEnumMemberName("echo")] Echo,

    /// <summary>The client check of a group or virtual service.</summary>
    [JsonStringEnumMemberName("check")] Check,
}

[JsonConverter(typeof(JsonStringEnumConverter<ObservationState>))]
public enum ObservationState
{
    /// <summary>There is no result yet, or answers have been missing for less time than a failover may take.</summary>
    [JsonStringEnumMemberName("pending")] Pending,
    [JsonStringEnumMemberName("answered")] Answered,
    [JsonStringEnumMemberName("failed")] Failed,

    /// <summary>The node's own stack would answer: it is the owner, or a real server.</summary>
    [JsonStringEnumMemberName("local")] Local,

    /// <summary>The node has no route or no carrier, or cannot send the test.</summary>
    [JsonStringEnumMemberName("unable")] Unable,
}

[JsonConverter(typeof(JsonStringEnumConverter<TestFailure>))]
public enum TestFailure
{
    /// <summary>Nothing comes back, as behind a firewall.</summary>
    [JsonStringEnumMemberName("unreachable")] Unreachable,
    [JsonStringEnumMemberName("refused")] Refused,

    /// <summary>The server accepts the connection, and then hangs or closes it.</summary>
    [JsonStringEnumMemberName("no-answer")] NoAnswer,

    /// <summary>The service gives another answer than the expected one.</summary>
    [JsonStringEnumMemberName("error")] Error,
}
