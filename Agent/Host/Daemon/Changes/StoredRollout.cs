using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterPortal.Agent.Operations.Rollouts;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>The file of a rollout that is under way.</summary>
/// <param name="At">When it was written.</param>
internal sealed record StoredRollout(RolloutStart Start, RolloutProgress Progress, DateTimeOffset At);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoredRollout))]
internal sealed partial class RolloutJson : JsonSerializerContext;
