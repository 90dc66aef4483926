using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Finds the parts of a topology by name. Searching a list for each entry would take hours on a large document.</summary>
internal sealed class TopologyIndex(ClusterTopology topology)
{
    private readonly Dictionary<string, (HashSet<string> Used, HashSet<string> Useless)> _levels = new(StringComparer.Ordinal);

    public IReadOnlySet<string> Paths { get; } = topology.Paths.Select(p => p.Name).ToHashSet(StringComparer.Ordinal);

    public IReadOnlySet<string> Services { get; } = topology.VirtualServices.Select(s => s.Name).ToHashSet(StringComparer.Ordinal);

    /// <value>Services that more than one director lists.</value>
    public IReadOnlySet<string> DirectedTwice { get; } = topology.Groups.SelectMany(g => g.Resources).OfType<DirectorResource>()
        .SelectMany(d => d.VirtualServices, (director, service) => (Director: director.Name, Service: service))
        .GroupBy(held => held.Service, held => held.Director, StringComparer.Ordinal)
        .Where(directors => directors.Any(name => name != directors.First())).Select(g => g.Key).ToHashSet(StringComparer.Ordinal);

    /// <value>The group whose director holds a service, by the service's name.</value>
    public IReadOnlyDictionary<string, Group> Holders => field ??= IpvsCompiler.Holders(topology);

    /// <value>The group of each promotable resource.</value>
    public ILookup<string, Group> Promotable { get; } = topology.Groups
        .SelectMany(g => g.Resources.Where(r => r is OcfResource { Promotable: true }), (group, resource) => (resource.Name, group))
        .ToLookup(found => found.Name, found => found.group, StringComparer.Ordinal);

    public IReadOnlySet<string> Devices { get; } = topology.FenceDevices.Select(d => d.Name).ToHashSet(StringComparer.Ordinal);

    /// <value>The nodes that each fence device lists.</value>
    public IReadOnlyDictionary<string, HashSet<string>> Fenced { get; } =
        topology.FenceDevices.DistinctBy(d => d.Name, StringComparer.Ordinal)
        .ToDictionary(d => d.Name, d => d.Nodes.ToHashSet(StringComparer.Ordinal), StringComparer.Ordinal);

    /// <summary>The devices in any fence level of the node, and those in a level that switches nothing off.</summary>
    public (HashSet<string> Used, HashSet<string> Useless) LevelsOf(string node)
    {
        if (_levels.TryGetValue(node, out var known))
            return known;
        var levels = FencePlan.Levels(topology, node);
        return _levels[node] = (NamesIn(levels), NamesIn(levels.Where(level => level.All(d => FenceParameters.OnlyDecides(d.Agent)))));

        static HashSet<string> NamesIn(IEnumerable<IReadOnlyList<FenceDevice>> levels) =>
            levels.SelectMany(level => level).Select(d => d.Name).ToHashSet(StringComparer.Ordinal);
    }
}
