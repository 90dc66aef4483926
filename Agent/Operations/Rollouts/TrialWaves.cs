using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>
/// The order in which nodes get a staged revision. An idle node is first, a director before others. The other idle nodes follow, never so
/// many at once that the rest would lack quorum without them, then the owners one by one. Nodes that the change ties together are last.
/// </summary>
internal static class TrialWaves
{
    /// <summary>Who gets it next; nobody when all that report have it. Nodes that are away get it when the rollout is over.</summary>
    public static IReadOnlyList<string> Next(ClusterView view, Staging staging, IReadOnlySet<string> released)
    {
        var topology = view.Status.Topology;
        var directors = topology.Nodes.ToDictionary(n => n.Name, n => n.Roles.Contains(NodeRole.Director), StringComparer.Ordinal);
        var waiting = view.Reports.Where(r => !released.Contains(r.Node) && directors.ContainsKey(r.Node))
            .OrderByDescending(r => directors[r.Node]).ToList();
        var free = staging.Order == RolloutOrder.Services ? waiting : waiting.FindAll(r => !IsTied(r, topology, staging));
        var idle = free.Where(r => !RunsGroups(r, topology)).Select(r => r.Node).ToList();
        var isFirst = released.Count == 0;
        List<string> first = staging.Order switch
        {
            RolloutOrder.Gradual when idle.Count > 0 => isFirst ? idle[..1] : Spared(view, idle, atLeast: 1),
            RolloutOrder.Gradual => [.. free.Take(1).Select(r => r.Node)],
            RolloutOrder.Services when isFirst && idle.Count > 0 => idle,
            RolloutOrder.Services when !released.Any(directors.GetValueOrDefault) => [.. free.Take(1).Select(r => r.Node)],
            RolloutOrder.PathsFirst when isFirst => [.. Spared(view, idle, atLeast: 0).Take(1)],
            _ => [],
        };
        return first.Count > 0 || waiting.Count == 0 ? first : [.. waiting.Select(r => r.Node), .. staging.Leaving];
    }

    /// <summary>The whole order, as it would be if nothing moved meanwhile.</summary>
    public static IReadOnlyList<IReadOnlyList<string>> All(ClusterView view, Staging staging)
    {
        var waves = new List<IReadOnlyList<string>>();
        var released = new HashSet<string>(StringComparer.Ordinal);
        while (Next(view, staging, released) is { Count: > 0 } next)
        {
            waves.Add(next);
            released.UnionWith(next);
        }

        return waves;
    }

    public static bool RunsGroups(NodeReport node, ClusterTopology topology) => Owned(node, topology).Any();

    /// <summary>
    /// An owner stops an altered group as soon as it has the revision. The start needs the same revision on the coordinator, on the new
    /// owner, and on each node that gives up one of the group's resources. An owner of a group that depends on others may have to restart
    /// it with them.
    /// </summary>
    private static bool IsTied(NodeReport node, ClusterTopology topology, Staging staging)
    {
        if (staging.Order == RolloutOrder.PathsFirst || staging.Placement)
            return node.Membership.Coordinator == node.Node || node.Node == staging.NextCoordinator || RunsGroups(node, topology);
        var alteredClone = topology.Groups.Any(g => g.OnEveryMember && staging.Groups.Contains(g.Name, StringComparer.Ordinal));
        return Owned(node, topology).Any(group => alteredClone || staging.Groups.Contains(group, StringComparer.Ordinal));
    }

    private static IEnumerable<string> Owned(NodeReport node, ClusterTopology topology) => node.Groups
        .Where(g => !g.State.IsIdle() && !topology.Groups.Any(declared => declared.Name == g.Group && declared.OnEveryMember))
        .Select(g => g.Group);

    /// <summary>As many as the majority can spare of those that report.</summary>
    private static List<string> Spared(ClusterView view, List<string> idle, int atLeast)
    {
        var votes = view.Status.Topology.Nodes.ToDictionary(n => n.Name, n => n.Votes, StringComparer.Ordinal);
        var left = view.Reports.Sum(r => votes.GetValueOrDefault(r.Node)) - ((votes.Values.Sum() / 2) + 1);
        return [.. idle.TakeWhile((name, i) => (left -= votes[name]) >= 0 || i < atLeast)];
    }
}
