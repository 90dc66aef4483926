namespace ClusterPortal.Shared.Topology;

/// <summary>Applies <see cref="Node.Interfaces"/>.</summary>
public static class LocalInterfaces
{
    /// <summary>The topology with every interface named as it is on that node. Apply it once: two names may be exchanged.</summary>
    public static ClusterTopology On(ClusterTopology topology, string node)
    {
        ArgumentNullException.ThrowIfNull(topology);
        if (topology.Nodes.FirstOrDefault(n => n.Name == node)?.Interfaces is not { Count: > 0 } names)
            return topology;
        return topology with
        {
            Paths = [.. topology.Paths.Select(path => path with { Interface = Local(path.Interface, names) })],
            Groups = [.. topology.Groups.Select(group => Renamed(group, names))],
        };
    }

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
