using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>Which paths leave a node by one wire, so that one cable pulled ends them all.</summary>
public static class PathWires
{
    /// <summary>A warning for each wire that carries several, e.g. <c>paths-share-wire eth1: direct, all</c>. Pure.</summary>
    public static IReadOnlyList<string> Warnings(ClusterTopology topology, string node, IReadOnlyList<Link> links, IReadOnlyList<InterfaceAddress> addresses)
    {
        var declared = topology.Nodes.FirstOrDefault(n => n.Name == node)?.Addresses ?? [];
        return
        [
            .. topology.Paths
                .Where(path => path.Kind != PathKind.Serial)
                .Select(path => (path.Name, Wire: Wire(path.Interface ?? InterfaceOf(path, declared, addresses), links)))
                .Where(path => path.Wire is not null)
                .GroupBy(path => path.Wire, path => path.Name, StringComparer.Ordinal)
                .Where(wire => wire.Count() > 1)
                .Select(wire => NodeWarning.Of(NodeWarning.PathsShareWire, $"{wire.Key}: {string.Join(", ", wire)}")),
        ];
    }

    private static string? InterfaceOf(HeartbeatPath path, IReadOnlyList<NodeAddress> declared, IReadOnlyList<InterfaceAddress> addresses) =>
        IPAddress.TryParse(declared.FirstOrDefault(a => a.Path == path.Name)?.Address, out var own) ? addresses.FirstOrDefault(a => a.Address.Equals(own))?.Interface : null;

    // A VLAN may lie on a VLAN; no interface lies on itself, however deep.
    private static string? Wire(string? name, IReadOnlyList<Link> links)
    {
        var link = links.FirstOrDefault(l => l.Name == name);
        for (var depth = 0; link is { Lower: > 0 } && depth < links.Count; depth++)
            link = links.FirstOrDefault(l => l.Index == link.Lower) ?? link with { Lower = 0 };
        return link?.Name;
    }
}
