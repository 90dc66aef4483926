using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Which parts differ between two topologies, as far as the nodes' behaviour depends on it.</summary>
internal sealed class TopologyDelta
{
    public TopologyDelta(ClusterTopology before, ClusterTopology after)
    {
        (Before, After) = (EnabledResources.Of(before), EnabledResources.Of(after));
        ChangesCluster = !Same(Cluster(before), Cluster(after));
        var (was, now) =
            (Before.Groups.ToLookup(g => g.Name, StringComparer.Ordinal), After.Groups.ToLookup(g => g.Name, StringComparer.Ordinal));
        var renamesInterfaces = ChangesCluster && After.Nodes.Any(node => Before.Nodes.Any(old => old.Name == node.Name
            && !Same(Only(old.Interfaces), Only(node.Interfaces))));
        Groups = !ChangesCluster ? [with(StringComparer.Ordinal)]
            : [with(StringComparer.Ordinal), .. was.Concat(now).Select(g => g.Key).Distinct(StringComparer.Ordinal)
            .Where(name => renamesInterfaces || !Same(Only(was[name]), Only(now[name])))];
        var resources = Before.Groups.Where(g => Groups.Contains(g.Name)).SelectMany(g => g.Resources).Select(Text)
            .ToHashSet(StringComparer.Ordinal);
        Resources = [.. After.Groups.Where(g => Groups.Contains(g.Name)).SelectMany(g => g.Resources)
            .Where(r => !resources.Contains(Text(r)))];
    }

    /// <value>Without disabled resources.</value>
    public ClusterTopology Before { get; }

    /// <inheritdoc cref="Before"/>
    public ClusterTopology After { get; }

    /// <value>Something differs besides virtual services, alerts and the description.</value>
    public bool ChangesCluster { get; }

    /// <value>The groups that are added, removed or altered.</value>
    public HashSet<string> Groups { get; }

    /// <value>The resources that are added or altered.</value>
    public IReadOnlyList<Resource> Resources { get; }

    /// <summary>The virtual services that are added or altered.</summary>
    public IReadOnlyList<VirtualService> Services()
    {
        var known = Before.VirtualServices.Select(Text).ToHashSet(StringComparer.Ordinal);
        return [.. After.VirtualServices.Where(service => !known.Contains(Text(service)))];
    }

    /// <summary>The virtual services that no director had before, neither by their name nor by their address.</summary>
    public IEnumerable<string> NewServices()
    {
        var directed = Before.Groups.Where(group => !group.Disabled).SelectMany(group => IpvsCompiler.ServicesOf(Before, group)).ToList();
        return After.VirtualServices.ExceptBy(directed.Select(IpvsCompiler.Key), IpvsCompiler.Key).Select(service => service.Name)
            .Except(directed.Select(service => service.Name), StringComparer.Ordinal);
    }

    /// <summary>The groups that become clones, or cease to be.</summary>
    public IEnumerable<string> CloneChanges() =>
        from next in After.Groups.Where(g => Groups.Contains(g.Name) && g.Resources.Count > 0)
        where Before.Groups.Any(old => old.Name == next.Name && old.Resources.Count > 0 && old.OnEveryMember != next.OnEveryMember)
        select next.Name;

    /// <summary>The fence devices that are added or altered.</summary>
    public IEnumerable<string> FenceDevices() =>
        After.FenceDevices.ExceptBy(Before.FenceDevices.Select(Text), Text, StringComparer.Ordinal).Select(device => device.Name);

    /// <summary>The nodes that send or receive heartbeats in another way afterwards.</summary>
    public IEnumerable<string> Readdressed() =>
        from node in After.Nodes
        from old in Before.Nodes.Where(old => old.Name == node.Name)
        where !Before.Paths.SequenceEqual(After.Paths) || !old.Addresses.SequenceEqual(node.Addresses)
            || !Same(Only(old.Interfaces), Only(node.Interfaces))
        select node.Name;

    /// <summary>The altered checks of real servers that stay.</summary>
    public IEnumerable<HealthCheck> Checks(IEnumerable<VirtualService> altered) =>
        Checks(altered, Before.VirtualServices.ToLookup(service => service.Name, StringComparer.Ordinal));

    private static IEnumerable<HealthCheck> Checks(IEnumerable<VirtualService> altered, ILookup<string, VirtualService> previous) =>
        from service in altered
        from old in previous[service.Name]
        let known = old.RealServers.ToLookup(server => IpvsCompiler.ServerName(old, server), StringComparer.Ordinal)
        from server in service.RealServers
        where known[IpvsCompiler.ServerName(service, server)].Any(was =>
            Text(was.Check ?? old.Check) != Text(server.Check ?? service.Check))
        select server.Check ?? service.Check;

    /// <summary>A coordinator could place a group elsewhere, or start or stop one, before that group's owner has the revision.</summary>
    public bool ChangesPlacement() => ChangesCluster && !Same(Placement(Before), Placement(After));

    /// <summary>Nodes with different revisions would report scores that cannot be compared.</summary>
    public bool ChangesScores() => ChangesCluster && !Same(Scores(Before), Scores(After));

    /// <summary>Some heartbeat path keeps its declaration and addresses, and every node uses it.</summary>
    public bool KeepsPath() => After.Nodes.Count < 2 || Same(Paths(Before), Paths(After)) || After.Paths.Any(path =>
        Before.Paths.Contains(path)
            && After.Nodes.All(node => LocalInterfaces.Uses(node, path) && Before.Nodes.All(old => old.Name != node.Name
            || old.Addresses.FirstOrDefault(a => a.Path == path.Name) == node.Addresses.FirstOrDefault(a => a.Path == path.Name))));

    /// <summary>The groups of the old topology that a group continues: by its name, or by a resource's name or identity.</summary>
    public IEnumerable<string> Predecessors(Group group)
    {
        if (!Groups.Contains(group.Name) || Before.Groups.Any(old => old.Name == group.Name))
            return [group.Name];
        var held = group.Resources.SelectMany(r => (string[])[r.Name, r.Identity]).ToHashSet(StringComparer.Ordinal);
        return Before.Groups.Where(old => old.Resources.Any(r => held.Contains(r.Name) || held.Contains(r.Identity)))
            .Select(old => old.Name);
    }

    private static ClusterTopology Cluster(ClusterTopology topology) =>
        topology with { Description = null, Alerts = new(), VirtualServices = [] };

    private static ClusterTopology Placement(ClusterTopology topology) => new()
    {
        Name = "",
        Failback = topology.Failback,
        Nodes = [.. topology.Nodes.Select(node => node with { Addresses = [], Interfaces = null })],
        Groups = [.. topology.Groups.Select(group => group with
        {
            // Which nodes are candidates, and whether it is a clone, depends on the kinds of its resources.
            Resources = [],
            Conditions = null,
            Notify = null,
            Name = $"{group.Name} {group.OnEveryMember} {group.Resources.Count > 0} {group.Resources.Any(r => r.EndsWithLease)}",
        })],
    };

    private static ClusterTopology Scores(ClusterTopology topology) => Only(topology.Groups
        .Select(group => new Group { Name = group.Name, Conditions = group.Conditions?.Where(c => c.Weight != 0).ToList() })
        .Where(group => group.Conditions is [_, ..])) with
    { PingGroups = topology.PingGroups };

    private static ClusterTopology Paths(ClusterTopology topology) => new()
    {
        Name = "",
        Paths = topology.Paths,
        Nodes = [.. topology.Nodes.Select(node => new Node { Name = node.Name, Addresses = node.Addresses })],
    };

    private static ClusterTopology Only(IEnumerable<Group> groups) => new() { Name = "", Groups = [.. groups] };

    private static ClusterTopology Only(IReadOnlyDictionary<string, string>? interfaces) =>
        new() { Name = "", Nodes = [new() { Name = "", Interfaces = interfaces }] };

    private static bool Same(ClusterTopology a, ClusterTopology b) => CanonicalJson.Write(a) == CanonicalJson.Write(b);

    private static string Text(Resource resource) => CanonicalJson.Write(Only([new Group { Name = "", Resources = [resource] }]));

    private static string Text(VirtualService service) => JsonSerializer.Serialize(service, ContractJson.Default.VirtualService);

    private static string Text(FenceDevice device) => JsonSerializer.Serialize(device, ContractJson.Default.FenceDevice);

    private static string Text(HealthCheck check) => JsonSerializer.Serialize(check, ContractJson.Default.HealthCheck);
}
