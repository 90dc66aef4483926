using System.Net;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Ipvs;

/// <summary>Finds the node that a real server runs on: by the node's address on any path, else by a server named like the node.</summary>
public sealed class ServerNodes
{
    private readonly Dictionary<IPAddress, string> _nodes = [];

    public ServerNodes(ClusterTopology topology)
    {
        var names = topology.Nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        var named = topology.VirtualServices.SelectMany(s => s.RealServers).Where(r => r.Name is not null && names.Contains(r.Name));
        var addresses = topology.Nodes.SelectMany(n => n.Addresses.Select(a => (a.Address, Node: n.Name)));
        foreach (var (address, node) in addresses.Concat(named.Select(r => (r.Address, r.Name!))))
        {
            if (IPAddress.TryParse(address, out var parsed))
                _nodes.TryAdd(parsed, node);
        }
    }

    /// <summary>The node's name; null: the topology does not tell.</summary>
    public string? Of(RealServer server)
    {
        return IPAddress.TryParse(server.Address, out var address) ? _nodes.GetValueOrDefault(address) : null;
    }
}
