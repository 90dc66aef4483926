using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>
/// The order in which nodes take a revision on trial: one that runs nothing first, a director before others; then the rest of those, never
/// so many at once that the others would lack quorum without them; those that run groups last, one by one.
/// </summary>
public static class TrialWaves
{
    /// <summary>Who takes it next; nobody when all that report have it. Nodes that are away take it when the trial is over.</summary>
    public static IReadOnlyList<string> Next(ClusterStatus status, IReadOnlySet<string> released)
    {
        ArgumentNullException.ThrowIfNull(status);
        ArgumentNullException.ThrowIfNull(released);
        var directors = status.Topology.Nodes.ToDictionary(n => n.Name, n => n.Roles.Contains(NodeRole.Director), StringComparer.Ordinal);
        var waiting = status.Nodes.Where(n => n is { Connected: true, Report: not null } && !released.Contains(n.Name) && directors.ContainsKey(n.Name)).ToList();
        var idle = waiting.Where(n => !RunsGroups(n, status.Topology)).OrderByDescending(n => directors[n.Name]).Select(n => n.Name).ToList();
        if (idle.Count == 0)
            return [.. waiting.Select(n => n.Name).Take(1)];
        return released.Count == 0 ? idle[..1] : Spared(status, idle);
    }

    /// <summary>The whole order, as it would be if nothing moved meanwhile.</summary>
    public static IReadOnlyList<IReadOnlyList<string>> All(ClusterStatus status)
    {
        var waves = new List<IReadOnlyList<string>>();
        var released = new HashSet<string>(StringComparer.Ordinal);
        while (Next(status, released) is { Count: > 0 } next)
        {
            waves.Add(next);
            released.UnionWith(next);
        }

        return waves;
    }

    public static bool RunsGroups(NodeStatus node, ClusterTopology topology)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(topology);
        var everywhere = topology.Groups.Where(g => g.Resources.Count > 0 && g.Resources.All(r => r.OnEveryMember)).Select(g => g.Name).ToHashSet(StringComparer.Ordinal);
        return node.Report?.Groups.Any(g => !g.State.IsIdle() && !everywhere.Contains(g.Group)) == true;
    }

    /// <summary>As many as the majority can spare of those that are there; at least one.</summary>
    private static List<string> Spared(ClusterStatus status, List<string> idle)
    {
        var votes = status.Topology.Nodes.ToDictionary(n => n.Name, n => n.Votes, StringComparer.Ordinal);
        var left = status.Nodes.Where(n => n.Connected).Sum(n => votes.GetValueOrDefault(n.Name)) - ((votes.Values.Sum() / 2) + 1);
        return [.. idle.TakeWhile((name, i) => (left -= votes[name]) >= 0 || i == 0)];
    }
}
