namespace ClusterPortal.Shared.Topology;

/// <summary>Applies <see cref="Node.Interfaces"/>.</summary>
public static class LocalInterfaces
{
    /// <summary>In place of a node's own name: it is not on the heartbeat paths over that interface or serial port.</summary>
    public const string None = "none";

    /// <summary>The topology with every interface named as it is on that node. Apply it once: two names may be exchanged.</summary>
    public static ClusterTopology On(ClusterTopology topology, string node)
    {
        ArgumentNullException.ThrowIfNull(topology);
        if (topology.Nodes.FirstOrDefault(n => n.Name == node)?.Interfaces is not { Count: > 0 } names)
            return topology;
        return topology with
        {
            Paths = [.. topology.Paths.Select(p => p with { Interface = Omits(names, p) ? None : Local(p.Interface, names) })],
            Groups = [.. topology.Groups.Select(group => Renamed(group, names))],
        };
    }

    /// <summary>Whether the node sends and receives heartbeats on the path.</summary>
    public static bool Uses(Node node, HeartbeatPath path)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(path);
        return path.Interface != None && !(node.Interfaces is { } names && Omits(names, path));
    }

    /// <summary>The path's key in <see cref="Node.Interfaces"/>: eth1, or ttyS0 for /dev/ttyS0.</summary>
    internal static string? PortOf(HeartbeatPath path) => path.Kind is PathKind.Serial ? path.Device?.Split('/')[^1] : path.Interface;

    private static bool Omits(IReadOnlyDictionary<string, string> names, HeartbeatPath path) =>
        PortOf(path) is { } port && names.GetValueOrDefault(port) == None;

    internal static Resource Renamed(Resource resource, IReadOnlyDictionary<string, string> names) => resource switch
    {
        IpResource ip => ip with { Interface = Local(ip.Interface, names), Label = Label(ip.Label, names) },
        RouteResource route => route with { Interface = Local(route.Interface, names) },
        RuleResource rule => rule with
        {
            IncomingInterface = Local(rule.IncomingInterface, names),
            OutgoingInterface = Local(rule.OutgoingInterface, names),
        },
        DirectorResource { SyncDaemon: { } daemon } director =>
            director with { SyncDaemon = daemon with { Interface = Local(daemon.Interface, names)! } },
        _ => resource,
    };

    private static Group Renamed(Group group, IReadOnlyDictionary<string, string> names) => group with
    {
        Resources = [.. group.Resources.Select(resource => Renamed(resource, names))],
        Conditions = group.Conditions?
            .Select(c => c is InterfaceCondition link ? link with { Interface = Local(link.Interface, names)! } : c).ToList(),
    };

    private static string? Local(string? name, IReadOnlyDictionary<string, string> names) =>
        name is null ? null : names.GetValueOrDefault(name, name);

    /// <summary>eth0:1 becomes ens33:1, unless that exceeds the kernel's 15 characters.</summary>
    private static string? Label(string? label, IReadOnlyDictionary<string, string> names) =>
        label?.Split(':', 2) is [var name, var alias] && $"{Local(name, names)}:{alias}" is { Length: <= 15 } local ? local : label;
}
