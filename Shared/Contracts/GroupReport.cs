using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

public sealed record GroupReport
{
    /// <value>The group's name.</value>
    public required string Group { get; init; }

    /// <value>Where the group stands on this node.</value>
    public GroupState State { get; init; }

    /// <value>A peer whose heartbeats say that it runs the group. Only for use inside the agent.</value>
    [JsonIgnore]
    public string? RunningPeer { get; init; }

    /// <value>Its failures on this node that count towards migrationThreshold. A cleanup clears them.</value>
    public int FailCount { get; init; }

    /// <value>The resource that failed last; null without failures, or if an earlier agent process counted them.</value>
    public string? FailedResource { get; init; }

    /// <value>
    /// The count that goes with <see cref="FailedResource"/>. Unlike <see cref="FailCount"/> it stays during a retry, and counts the
    /// failed starts of an appended resource. Null: none.
    /// </value>
    public int? Failures { get; init; }

    /// <value>The node's <see cref="NodeReport.UptimeMs"/> at the last of <see cref="Failures"/>.</value>
    public long? FailedAtUptimeMs { get; init; }

    /// <value>True: the last of <see cref="Failures"/> was that of a program which had started. Otherwise null.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Crashed { get; init; }

    /// <value>
    /// The last resource that is in service, while those after it wait, start, have failed to start or are being removed.
    /// Null: the group runs whole, or does not serve.
    /// </value>
    public string? RunsUpTo { get; init; }

    /// <value>The names of the VIPs before <see cref="RunsUpTo"/> that a revision has inserted, and that do not run. Null: none.</value>
    public IReadOnlyList<string>? MissingVips { get; init; }

    /// <value>The node has lost its lease, and keeps the group's services running for this much longer. Null: it is not held.</value>
    public long? HoldRemainingMs { get; init; }

    /// <value>What the group still runs while an edit waits until the cluster manages it again. Null: no edit waits.</value>
    public DeferredEdit? DeferredEdit { get; init; }

    /// <value>True while the node warns that it has adopted a copy of the group; otherwise null.</value>
    public bool? CopyAdopted { get; init; }

    /// <value>Why it is not as ordered, in the kernel's or program's words.</value>
    public string? Error { get; init; }

    public KeyedMessage? KeyedError { get => KeyedText.Of(Error); init => Error = KeyedText.Link(Error, value); }
}

/// <summary>A resource of a group on this node, by the word of its own kind. Addresses and tables are told apart.</summary>
public sealed record ResourceReport
{
    /// <value>The resource's name.</value>
    public required string Resource { get; init; }

    /// <value>The group that contains it.</value>
    public required string Group { get; init; }

    /// <value>Where the resource stands on this node.</value>
    public GroupState State { get; init; }

    /// <value>True: it counts as started, but its monitor has found the fault in <see cref="Detail"/>. Otherwise null.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Impaired { get; init; }

    /// <value>What systemd, the script, the agent or the kernel says, e.g. <c>active (running)</c>.</value>
    public string Detail { get; init; } = "";

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }

    /// <value>Since when it has been in that state.</value>
    public DateTimeOffset Since { get; init; }

    /// <value>When that was found out.</value>
    public DateTimeOffset At { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<GroupState>))]
public enum GroupState
{
    [JsonStringEnumMemberName("stopped")] Stopped,
    [JsonStringEnumMemberName("starting")] Starting,
    [JsonStringEnumMemberName("started")] Started,
    [JsonStringEnumMemberName("stopping")] Stopping,
    [JsonStringEnumMemberName("failed")] Failed,

    /// <summary>A stop failed: nobody else may start it until someone says the node is fenced or clean.</summary>
    [JsonStringEnumMemberName("blocked")] Blocked,
}

public sealed record AddressReport
{
    /// <value>The VIP.</value>
    public required string Address { get; init; }

    /// <value>The network interface on which this node sets it.</value>
    public string? Interface { get; init; }

    /// <value>The kernel has it.</value>
    public bool Set { get; init; }

    /// <value>The kernel answers for it.</value>
    public bool GateOpen { get; init; }

    /// <value>True: it belongs to an active-active group, so other nodes hold it too.</value>
    public bool? Anycast { get; init; }

    /// <value>How long the VIP filter stays open unless the lease is renewed.</value>
    public double? GateRemainingMs { get; init; }
}
