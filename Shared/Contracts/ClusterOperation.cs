using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>Something that people asked for and that takes its time: a change on trial, an action, a drill.</summary>
public sealed record ClusterOperation
{
    /// <value>Names the operation in the routes that poll and cancel it.</value>
    public required Guid Id { get; init; }

    /// <value>One of <see cref="OperationKind"/>.</value>
    public required string Kind { get; init; }

    /// <value>What it is about: a node, a group, a real server, a revision.</value>
    public required string Subject { get; init; }

    public KeyedMessage? KeyedSubject { get => KeyedText.Of(Subject); init => Subject = KeyedText.Link(Subject, value); }

    /// <value>The user or token that started it.</value>
    public required string By { get; init; }

    /// <value>The reason that they gave.</value>
    public string Why { get; init; } = "";

    public KeyedMessage? KeyedWhy { get => KeyedText.Of(Why); init => Why = KeyedText.Link(Why, value); }

    /// <value>When the portal accepted it.</value>
    public required DateTimeOffset StartedAt { get; init; }

    /// <value>When it ended. Poll until this is set.</value>
    public DateTimeOffset? EndedAt { get; init; }

    /// <value>Whether it still runs, or how it ended.</value>
    public OperationState State { get; init; }

    /// <value>Progress, in order: one for each node or phase.</value>
    public IReadOnlyList<OperationStep> Steps { get; init; } = [];

    /// <value>What it found out, a line each.</value>
    public IReadOnlyList<string> Findings { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedFindings
    {
        get => KeyedText.Of(Findings);
        init => Findings = KeyedText.Link(Findings, value);
    }

    /// <value>The groups that stay stopped with the caller's consent, because no node may run them. Null: none.</value>
    public IReadOnlyList<string>? StoppedGroups { get; init; }

    /// <value>Only in operations of 0.7.0: the state that was reached instead of the purpose. Such an action now fails.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Shortfall { get; init; }

    public KeyedMessage? KeyedShortfall { get => KeyedText.Of(Shortfall); init => Shortfall = KeyedText.Link(Shortfall, value); }

    /// <value>Why it failed or was rolled back, and what to do.</value>
    public string? Error { get; init; }

    public KeyedMessage? KeyedError { get => KeyedText.Of(Error); init => Error = KeyedText.Link(Error, value); }

    /// <value>Only in the response to the request that starts it: what it stops, restarts or moves, at most 100. Null: nothing.</value>
    public IReadOnlyList<Impact>? Impacts { get; init; }

    /// <value>For an action that agents carry out: what was asked for. Later requests are planned with it.</value>
    public OperationRequest? Request { get; init; }

    /// <value>The revision that it made.</value>
    public long? Revision { get; init; }

    /// <value>It can be cancelled now; a change on trial is then rolled back, a drill healed.</value>
    public bool MayCancel { get; init; }

    /// <value>For a drill: what was predicted beside what happened.</value>
    public IReadOnlyList<DrillStepReport> Drill { get; init; } = [];
}

/// <param name="Name">The node, or the phase.</param>
/// <param name="State">How far this step has got.</param>
/// <param name="Detail">In English: what is waited for, or what went wrong.</param>
/// <param name="At">When it reached that state.</param>
public sealed record OperationStep(string Name, OperationState State, string Detail = "", DateTimeOffset? At = null)
{
    public KeyedMessage? KeyedName { get => KeyedText.Of(Name); init => Name = KeyedText.Link(Name, value); }

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

[JsonConverter(typeof(JsonStringEnumConverter<OperationState>))]
public enum OperationState
{
    /// <summary>Its turn comes later.</summary>
    [JsonStringEnumMemberName("waiting")] Waiting,
    [JsonStringEnumMemberName("running")] Running,
    [JsonStringEnumMemberName("done")] Done,
    [JsonStringEnumMemberName("failed")] Failed,
    [JsonStringEnumMemberName("cancelled")] Cancelled,

    /// <summary>A change on trial did harm: the revision before it is in force again, as a new one.</summary>
    [JsonStringEnumMemberName("rolled-back")] RolledBack,
}

/// <summary>What can be asked for. In parentheses the members of <see cref="OperationRequest"/> that count.</summary>
public static class OperationKind
{
    /// <summary>A new revision, wave by wave, taken back when it does harm.</summary>
    public const string Apply = "apply";

    /// <summary>Heartbeats are dropped for real, for a time.</summary>
    public const string Drill = "drill";

    /// <summary>Drain a node or real server in all services, and move its groups (node); done when it can be switched off.</summary>
    public const string OutOfService = "out-of-service";

    /// <summary>Return a node or real server to service (node); done when it works again.</summary>
    public const string InService = "in-service";

    /// <summary>The node hands over and runs no groups (node).</summary>
    public const string Standby = "standby";

    /// <summary>(node)</summary>
    public const string Online = "online";

    /// <summary>(group, target)</summary>
    public const string Move = "move";

    /// <summary>End the pin of a move (group).</summary>
    public const string Release = "release";

    /// <summary>Stop and start where it runs (group).</summary>
    public const string Restart = "restart";

    /// <summary>Forget a group's failures (node, group).</summary>
    public const string Cleanup = "cleanup";

    /// <summary>A real server takes no new connections (service, real server); done when its last one has ended.</summary>
    public const string Drain = "drain";

    /// <summary>(service, real server); done when it gets connections.</summary>
    public const string Undrain = "undrain";

    /// <summary>Nothing on the node is started, stopped or moved (node).</summary>
    public const string Maintenance = "maintenance";

    /// <summary>(node)</summary>
    public const string EndMaintenance = "end-maintenance";

    /// <summary>Cut a node off by its fence device (target).</summary>
    public const string Fence = "fence";

    /// <summary>A person has seen that the node is off (target).</summary>
    public const string ConfirmFenced = "confirm-fenced";

    /// <summary>(service, real server or all)</summary>
    public const string RunCheck = "run-check";

    /// <summary>(service)</summary>
    public const string SelfTest = "self-test";

    /// <summary>A new heartbeat key, node by node.</summary>
    public const string RotateKeys = "rotate-keys";

    /// <summary>Retire the predecessor, and adopt what it runs.</summary>
    public const string TakeOver = "take-over";

    /// <summary>The preflight of a take-over alone.</summary>
    public const string CheckTakeOver = "check-take-over";

    /// <summary>Return the cluster to the predecessor.</summary>
    public const string HandBack = "hand-back";
}

/// <summary>An action that an operator asks for.</summary>
/// <param name="Kind">The action, as in its route: standby, move, drain and so on.</param>
/// <param name="Node">
/// The node to act on; for run-check, the node to check from. out-of-service and in-service also take a real server's name or address.
/// </param>
/// <param name="Group">The group for move, release, restart and cleanup.</param>
/// <param name="Target">The destination of move, or the node for fence and confirm-fenced.</param>
/// <param name="Service">The virtual service for drain, undrain, run-check and self-test.</param>
/// <param name="RealServer">One of that service's servers: its name, node, address or address:port.</param>
/// <param name="Why">The reason, for the history and the audit log.</param>
public sealed record OperationRequest(
    string Kind, string? Node = null, string? Group = null, string? Target = null, string? Service = null, string? RealServer = null,
    string Why = "")
{
    /// <summary>The code of a plan's warning that the action would be accepted, and then only wait.</summary>
    public const string Obstructed = "action-obstructed";

    /// <summary>The portal predicts what an action of this kind stops, restarts or moves.</summary>
    public static bool HasPlan(string kind) => kind is OperationKind.Standby or OperationKind.Online or OperationKind.Maintenance
        or OperationKind.EndMaintenance or OperationKind.Drain or OperationKind.Undrain or OperationKind.Move or OperationKind.Restart
        or OperationKind.Fence or OperationKind.Release or OperationKind.Cleanup or OperationKind.OutOfService or OperationKind.InService;
}
