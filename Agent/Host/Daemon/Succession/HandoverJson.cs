using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Host.Daemon.Succession;

/// <summary>Generated serializers for what one process hands to the next.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AgentHandover))]
internal sealed partial class HandoverJson : JsonSerializerContext;
