using System.Net;

namespace ClusterPortal.Shared.Topology;

/// <summary>Heartbeats on the loopback reach no other host, so each node would count itself alone.</summary>
internal static class LoopbackPaths
{
    /// <summary>Also with an address label, as in lo:1.</summary>
    public static bool IsLoopback(string? device) => device?.Split(':')[0] == "lo";

    public static bool IsLoopbackNetwork(string? network) => Addresses.Parse(network ?? "") is { } ip && IPAddress.IsLoopback(ip);

    /// <summary>On any node, which may have its own name for the path's interface.</summary>
    public static bool Covers(ClusterTopology topology, HeartbeatPath path) =>
        topology.Nodes.Count > 1 && path.Kind is not PathKind.Serial
        && (IsLoopbackNetwork(path.Network) || (path.Interface is { } device
            && topology.Nodes.Any(node => IsLoopback(node.Interfaces?.GetValueOrDefault(device) ?? device))));
}
