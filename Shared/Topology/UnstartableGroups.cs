using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Finds the groups that preferences, roles and constraints leave no node, even while all nodes are healthy. It errs towards silence:
/// a disabled group is stopped on purpose, so it neither holds up nor displaces another.
/// </summary>
internal sealed class UnstartableGroups
{
    private readonly Dictionary<string, Group> _groups;
    private readonly Dictionary<string, HashSet<string>> _nodes = new(StringComparer.Ordinal);
    private readonly ILookup<(string Group, ConstraintKind Kind), Group> _others;
    private readonly HashSet<(string Group, string Other)> _apart;
    private readonly ClusterTopology _topology;

    private UnstartableGroups(ClusterTopology topology)
    {
        _topology = topology;
        _groups = topology.Groups.DistinctBy(group => group.Name, StringComparer.Ordinal)
            .ToDictionary(group => group.Name, EnabledResources.Of, StringComparer.Ordinal);
        var binding = _groups.Values.SelectMany(group => group.Constraints.Where(c => c.Optional != true && _groups.ContainsKey(c.Group))
            .Select(c => (group.Name, c.Kind, Other: c.Group))).Distinct().ToList();
        _others = binding.ToLookup(c => (c.Name, c.Kind), c => _groups[c.Other]);
        _apart = [.. binding.Where(c => c.Kind is ConstraintKind.Apart).Select(c => (c.Name, c.Other))];
    }

    public static HashSet<string> Of(ClusterTopology topology)
    {
        var search = new UnstartableGroups(topology);
        return search._groups.Values.Where(group => IsWanted(group) && search.NodesOf(group).Count == 0).Select(group => group.Name)
            .ToHashSet(StringComparer.Ordinal);
    }

    private static bool IsWanted(Group group) => group is { Disabled: false, Unmanaged: not true, Resources.Count: > 0 };

    /// <summary>In a circle of constraints, a group that is still being narrowed counts with the nodes that it has so far.</summary>
    private HashSet<string> NodesOf(Group group)
    {
        if (_nodes.TryGetValue(group.Name, out var nodes))
            return nodes;
        var needsDirector = group.Resources.Any(resource => resource is IpResource or DirectorResource);
        var witness = _topology.Quorum.Policy is QuorumPolicy.Witness ? _topology.Quorum.Witness : null;
        _nodes[group.Name] = nodes = _topology.Nodes.Select(node => node.Name)
            .Where(node => node != witness && GroupRules.Allowed(group, node) && (!needsDirector || _topology.MayDirect(node)))
            .ToHashSet(StringComparer.Ordinal);
        var needed = Others(group, ConstraintKind.After).Where(other => other.OnEveryMember || NodesOf(other).Count == 0);
        foreach (var other in Others(group, ConstraintKind.With).Concat(needed))
            nodes.IntersectWith(NodesOf(other));
        if (!group.OnEveryMember)
            KeepApart(group, nodes);
        return nodes;
    }

    private void KeepApart(Group group, HashSet<string> nodes)
    {
        var rivals = Others(group, ConstraintKind.Apart).Where(IsWanted).ToList();
        if (rivals.Count > 0 && Leaders(group).Overlaps(rivals.Select(rival => rival.Name)))
            nodes.Clear();
        nodes.RemoveWhere(node => rivals.Exists(rival => rival.OnEveryMember && GroupRules.Allowed(rival, node)));
        // Rivals that also avoid one another fill their nodes if they are as many.
        var (spread, theirs) = (new List<Group>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var rival in rivals.Where(rival => !rival.OnEveryMember && NodesOf(rival).Count > 0).OrderBy(r => NodesOf(r).Count))
        {
            if (NodesOf(rival).Count == 1)
                nodes.ExceptWith(NodesOf(rival));
            if (nodes.Count == 0 || !spread.TrueForAll(other => Avoids(rival, other) || Avoids(other, rival)))
                continue;
            spread.Add(rival);
            theirs.UnionWith(NodesOf(rival));
            if (spread.Count >= theirs.Count)
                nodes.ExceptWith(theirs);
        }
    }

    private bool Avoids(Group group, Group other) => _apart.Contains((group.Name, other.Name));

    /// <summary>The groups that a chain of <c>with</c> puts on its node.</summary>
    private HashSet<string> Leaders(Group group)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        for (var open = new Stack<Group>([group]); open.TryPop(out var next);)
        {
            foreach (var leader in Others(next, ConstraintKind.With).Where(leader => seen.Add(leader.Name)))
                open.Push(leader);
        }

        return seen;
    }

    private IEnumerable<Group> Others(Group group, ConstraintKind kind) => _others[(group.Name, kind)];
}
