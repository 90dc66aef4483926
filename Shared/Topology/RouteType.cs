using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Topology;

/// <summary>Routes that forward nothing, as in ip-route(8).</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RouteType>))]
public enum RouteType
{
    [JsonStringEnumMemberName("blackhole")] Blackhole,
    [JsonStringEnumMemberName("unreachable")] Unreachable,
    [JsonStringEnumMemberName("prohibit")] Prohibit,
    [JsonStringEnumMemberName("throw")] Throw,
}
