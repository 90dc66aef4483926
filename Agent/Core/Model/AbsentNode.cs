using System.Text.Json.Serialization;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The last incarnation that this node saw of an absent node. It has granted to no later one.</summary>
/// <param name="ShutDown">It sent a shutdown notice.</param>
/// <param name="Fenced">It was fenced, and no packet has arrived since.</param>
/// <param name="Watchdog">See <see cref="Heartbeat.Watchdog"/>.</param>
public sealed record AbsentNode(
    string Node, ulong Incarnation, [property: JsonPropertyName("farewell")] bool ShutDown, bool Fenced, TimeSpan Watchdog);
