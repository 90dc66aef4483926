using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>What the agent must know to follow an action that a command is about to send.</summary>
/// <param name="Status">The cluster before the action, as JSON.</param>
/// <param name="Guarded">The groups that the action must not leave stopped.</param>
internal sealed record HostedAction(string Kind, string? Node, string? Group, string? Target, string Status, IReadOnlyList<string> Guarded);

/// <param name="Notes">All lines for the operator so far.</param>
/// <param name="Error">Null: the action goes on, or has met its purpose.</param>
internal sealed record ActionProgress(IReadOnlyList<string> Notes, bool IsOver, string? Error);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(HostedAction))]
[JsonSerializable(typeof(ActionProgress))]
internal sealed partial class ActionJson : JsonSerializerContext;
