namespace ClusterPortal.Shared.Topology;

/// <summary>Fence devices that must all succeed, such as the two outlets of a server. A node's levels are tried in their order.</summary>
public sealed record FenceLevel
{
    public required string Name { get; init; }

    /// <value>The nodes that it fences.</value>
    public IReadOnlyList<string> Nodes { get; set; } = [];

    /// <value>Names of fence devices, in the order in which they switch off.</value>
    public IReadOnlyList<string> Devices { get; set; } = [];
}
