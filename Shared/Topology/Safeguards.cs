namespace ClusterPortal.Shared.Topology;

/// <summary>Adds a second heartbeat path or IPMI fencing to the topology of a new cluster. Validation reports wrong values.</summary>
public static class Safeguards
{
    /// <summary>Unchanged if no node has an address.</summary>
    public static ClusterTopology WithSecondPath(ClusterTopology topology, Func<Node, string?> addressOf)
    {
        if (topology.Nodes.All(node => string.IsNullOrEmpty(addressOf(node))))
            return topology;
        var path = new HeartbeatPath { Name = "second", Kind = PathKind.Unicast };
        return topology with
        {
            Paths = [.. topology.Paths, path],
            Nodes =
            [
                .. topology.Nodes.Select(node => addressOf(node) is { Length: > 0 } address
                    ? node with { Addresses = [.. node.Addresses, new NodeAddress(path.Name, address)] }
                    : node),
            ],
        };
    }

    public static FenceDevice Ipmi(string node, string address, string user, string password) => new()
    {
        Name = node + "-ipmi",
        Agent = "fence_ipmilan",
        Nodes = [node],
        Parameters = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["ip"] = address,
            ["username"] = user,
            ["password"] = password,
            ["lanplus"] = "1",
        },
    };
}
