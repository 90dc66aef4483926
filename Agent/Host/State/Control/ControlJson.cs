using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>Generated serializers for the control socket.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ControlRequest))]
[JsonSerializable(typeof(ControlResponse))]
[JsonSerializable(typeof(StatusSummary))]
internal sealed partial class ControlJson : JsonSerializerContext;
