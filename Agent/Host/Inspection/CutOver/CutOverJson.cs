using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(CutOverRecord))]
[JsonSerializable(typeof(List<FollowedLog>))]
internal sealed partial class CutOverJson : JsonSerializerContext;
