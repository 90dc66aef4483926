using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>Generated serializers for the files that only the agent reads.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AgentIdentity))]
[JsonSerializable(typeof(AlertRecord))]
[JsonSerializable(typeof(CoreState))]
[JsonSerializable(typeof(FileRecord))]
[JsonSerializable(typeof(HeartbeatKey[]))]
[JsonSerializable(typeof(LostEdit[]))]
[JsonSerializable(typeof(QueuedAlert))]
[JsonSerializable(typeof(StoredSecrets))]
[JsonSerializable(typeof(StoredSignals))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class StateJson : JsonSerializerContext;
