namespace ClusterPortal.Shared.Topology;

/// <summary>Which nodes may hold VIPs and IPVS tables.</summary>
public static class DirectorRole
{
    /// <summary>It is a director, or the topology has none. False for a node that the topology lacks.</summary>
    public static bool MayDirect(this ClusterTopology topology, string node)
    {
        return topology.Nodes.FirstOrDefault(n => n.Name == node) is { } declared
            && (IsDirector(declared) || !topology.Nodes.Any(IsDirector));
    }

    private static bool IsDirector(Node node) => node.Roles.Contains(NodeRole.Director);
}
