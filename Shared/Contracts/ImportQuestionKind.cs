using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

[JsonConverter(typeof(JsonStringEnumConverter<ImportQuestionKind>))]
public enum ImportQuestionKind
{
    [JsonStringEnumMemberName("text")] Text,
    [JsonStringEnumMemberName("address")] Address,
    [JsonStringEnumMemberName("secret")] Secret,
    [JsonStringEnumMemberName("choice")] Choice,
}
