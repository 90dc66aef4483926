using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Topology;

/// <summary>When a group may start elsewhere while its last owner is unresponsive.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TakeoverPolicy>))]
public enum TakeoverPolicy
{
    /// <summary>Once a fence device, a watchdog or an operator proves that the node is off.</summary>
    [JsonStringEnumMemberName("fencing")] Fencing,

    /// <summary>Once the node's lease has expired, as with heartbeat. Its services may still be running there.</summary>
    [JsonStringEnumMemberName("timeout")] Timeout,
}
