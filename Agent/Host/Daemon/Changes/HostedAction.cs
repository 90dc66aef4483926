using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>An action that has the operator's consent, with all that an <see cref="ActionWatch"/> needs to carry it out.</summary>
/// <param name="Status">The cluster before the action, as JSON.</param>
/// <param name="Plan">What the operator has accepted, as JSON. Null: the effect could not be predicted.</param>
/// <param name="Guarded">The groups that the action must not leave stopped.</param>
/// <param name="Without">The members that need not answer.</param>
internal sealed record HostedAction(
    OperationRequest Request, string Status, string? Plan, IReadOnlyList<string> Guarded, IReadOnlyList<string> Without)
{
    /// <value>Of the revision for which the plan was made, if the action changes the topology.</value>
    public string? Hash { get; init; }

    /// <value>For online.</value>
    public bool Force { get; init; }

    /// <value>Nobody will follow the action, so all its steps are one revision.</value>
    public bool IsAtOnce { get; init; }
}

/// <param name="Findings">All lines for the operator so far.</param>
internal sealed record ActionProgress(OperationState State, IReadOnlyList<string> Findings)
{
    public static ActionProgress Initial { get; } = new(OperationState.Running, []);

    /// <value>Its first revision is committed, or the agents have its command.</value>
    public bool HasBegun { get; init; }

    /// <value>It has not begun, because another change was in the way.</value>
    public bool IsRefused { get; init; }

    /// <value>The newest one that it has made; 0: none.</value>
    public long Revision { get; init; }

    public string? WaitsFor { get; init; }

    /// <inheritdoc cref="ClusterOperation.StoppedGroups"/>
    public IReadOnlyList<string>? StoppedGroups { get; init; }

    public string? Error { get; init; }

    [JsonIgnore]
    public bool IsOver => State != OperationState.Running;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(HostedAction))]
[JsonSerializable(typeof(ActionProgress))]
internal sealed partial class ActionJson : JsonSerializerContext;
