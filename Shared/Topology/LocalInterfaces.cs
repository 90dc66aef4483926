using ClusterPortal.Shared.Topology.Kinds;

namespace ClusterPortal.Shared.Topology;

/// <summary>Applies <see cref="Node.Interfaces"/>.</summary>
public static class LocalInterfaces
{
    /// <summary>In place of a node's own name: it is not on the heartbeat paths over that interface or serial port.</summary>
    public const string None = "none";

    /// <summary>The topology with every interface named as it is on that node. Apply it once: two names may be exchanged.</summary>
    public static ClusterTopology On(ClusterTopology topology, string node)
    {
        if (topology.Nodes.FirstOrDefault(n => n.Name == node)?.Interfaces is not { Count: > 0 } names)
            return topology;
        var local = new InterfaceNames(names);
        return topology with
        {
            Paths = [.. topology.Paths.Select(p => p with { Interface = Omits(names, p) ? None : local.Of(p.Interface) })],
            Groups = [.. topology.Groups.Select(group => Renamed(group, local))],
        };
    }

    /// <summary>Whether the node sends and receives heartbeats on the path.</summary>
    public static bool Uses(Node node, HeartbeatPath path)
    {
        return path.Interface != None && !(node.Interfaces is { } names && Omits(names, path));
    }

    /// <summary>The path's key in <see cref="Node.Interfaces"/>: eth1, or ttyS0 for /dev/ttyS0.</summary>
    internal static string? PortOf(HeartbeatPath path) => path.Kind is PathKind.Serial ? path.Device?.Split('/')[^1] : path.Interface;

    private static bool Omits(IReadOnlyDictionary<string, string> names, HeartbeatPath path) =>
        PortOf(path) is { } port && names.GetValueOrDefault(port) == None;

    private static Group Renamed(Group group, InterfaceNames names) => group with
    {
        Resources = [.. group.Resources.Select(resource => ResourceDescriptor.Of(resource).WithInterfaces(resource, names))],
        Conditions = group.Conditions?
            .Select(c => c is InterfaceCondition link ? link with { Interface = names.Of(link.Interface) } : c).ToList(),
    };
}
