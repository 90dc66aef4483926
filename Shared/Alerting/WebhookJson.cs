using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Alerting;

/// <summary>Unlike the contracts' serializer it writes nulls, which the manual shows in a webhook's body.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Notice))]
internal sealed partial class WebhookJson : JsonSerializerContext;
