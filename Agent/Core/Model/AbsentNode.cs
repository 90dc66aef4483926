using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The last agent process that this node heard on a node that is away. This node has supported no later one.</summary>
/// <param name="ShutDown">It stopped everything and ended.</param>
/// <param name="Fenced">It was fenced, and has not been heard since.</param>
/// <param name="Watchdog">See <see cref="Heartbeat.Watchdog"/>.</param>
public sealed record AbsentNode(
    string Node, ulong Incarnation, [property: JsonPropertyName("farewell")] bool ShutDown, bool Fenced, TimeSpan Watchdog);
