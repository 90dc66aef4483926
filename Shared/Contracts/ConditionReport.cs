using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>A condition of a group on the reporting node.</summary>
public sealed record ConditionReport
{
    /// <summary>
    /// The kind of what a resource needs of its host: an interface, a carrier, ip_vs. Reported only while something is amiss.
    /// </summary>
    public const string HostKind = "host";

    /// <summary>The kind of what a routed VIP needs of the routing daemon. It rules a node out only while another can announce.</summary>
    public const string RoutingKind = "routing";

    /// <summary>The kind and name of the mark on a node that has yielded an unserved group. That node remains the last resort.</summary>
    public const string ServedKind = "served";

    /// <summary>
    /// The kind and name of the mark on a director that reaches no real server of a group, while another does. It remains the last resort.
    /// </summary>
    public const string ServersKind = "real-servers";

    /// <summary>
    /// The kind and name of the mark on a node that cannot announce or attach a group's VIPs, or open its probe port. That node remains
    /// the last resort. Without <see cref="RulesOut"/> it is on probation: it has failed earlier, and may be tried again.
    /// </summary>
    public const string DeliveryKind = "delivery";

    /// <summary>The name of that mark while a standby's test fails. Only a test that passes ends it.</summary>
    public const string StandbyTest = "standby-test";

    /// <summary>The name of that mark on a node whose agent may not send ARP or neighbour advertisements.</summary>
    public const string Announcement = "announcement";

    /// <value>The group whose placement it affects.</value>
    public required string Group { get; init; }

    /// <value>The condition's name; for the kind host, the resource's.</value>
    public required string Name { get; init; }

    /// <value>
    /// What is checked: script, process, systemd, interface, file, tcp, http, check, host, routing, served, real-servers or delivery.
    /// </value>
    public required string Kind { get; init; }

    /// <value>Whether it passes on this node.</value>
    public ConditionState State { get; init; }

    /// <value>The group may not be placed on this node because of it.</value>
    public bool RulesOut { get; init; }

    /// <value>For the kind delivery: the owner has failed so often that it no longer yields to a node on probation.</value>
    public bool? RetriesExhausted { get; init; }

    /// <value>What it adds to the node's score now.</value>
    public int Weight { get; init; }

    /// <value>The result that led to the state, e.g. <c>exit status 1</c>.</value>
    public string Detail { get; init; } = "";

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }

    /// <value>When the TLS certificate that the check was shown expires. Null: it saw none.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificateEnds { get; init; }

    /// <value>When that certificate became valid. Agents before 0.8.0 do not tell.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificateBegins { get; init; }

    /// <value>When it reached that state.</value>
    public DateTimeOffset Since { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<ConditionState>))]
public enum ConditionState
{
    /// <summary>There is no result yet.</summary>
    [JsonStringEnumMemberName("pending")] Pending,
    [JsonStringEnumMemberName("passing")] Passing,
    [JsonStringEnumMemberName("failing")] Failing,

    /// <summary>A link has just come back, or a director is catching up. The node may take over, but failback waits.</summary>
    [JsonStringEnumMemberName("settling")] Settling,
}
