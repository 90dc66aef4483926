using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>What an operator can do so that a group has a candidate.</summary>
internal static class Remedies
{
    /// <summary>
    /// For the nodes that need the fewest changes. Remedies for one node are needed together, different nodes are alternatives, and a
    /// remedy without a node is always needed.
    /// </summary>
    /// <param name="hasData">Null: every node has. Nothing that is done on another node helps.</param>
    public static IReadOnlyList<RemedyReport> For(PlacementInput input, GroupPlan groupPlan, Func<string, bool>? hasData = null)
    {
        var ways = new List<List<RemedyReport>>();
        for (var i = 0; i < groupPlan.Candidates.Count; i++)
        {
            if (hasData?.Invoke(input.Nodes[i].Name) != false && Way(input, groupPlan, i) is { } way)
                ways.Add(way);
        }

        if (ways.Count == 0)
            return [];
        var fewest = ways.Min(way => way.Count);
        return [.. ways.Where(way => way.Count == fewest).SelectMany(way => way).Distinct()];
    }

    /// <summary>Null where nothing short of another topology helps.</summary>
    private static List<RemedyReport>? Way(PlacementInput input, GroupPlan groupPlan, int node)
    {
        var way = new List<RemedyReport>();
        foreach (var obstacle in groupPlan.Candidates[node].Obstacles)
        {
            if (Remedy(input, groupPlan.Group, node, obstacle) is not { } remedy)
                return null;
            way.Add(remedy);
        }

        return way;
    }

    private static RemedyReport? Remedy(PlacementInput input, GroupFacts group, int node, Obstacle obstacle)
    {
        var (name, self) = (input.Nodes[node].Name, group.Declared.Name);
        return obstacle.Kind switch
        {
            ObstacleKind.Disabled => new RemedyReport("enable", Group: self),
            ObstacleKind.NotPreferred => new RemedyReport("allow-node", name, self),
            ObstacleKind.NotMember => new RemedyReport("power-on", name),
            ObstacleKind.Standby => new RemedyReport("online", name),
            ObstacleKind.Maintenance => new RemedyReport("end-maintenance", name),
            ObstacleKind.Condition => new RemedyReport("fix-condition", name, self),
            ObstacleKind.Host => new RemedyReport("fix-host", name, self),
            ObstacleKind.Failed => new RemedyReport("cleanup", name, self),
            ObstacleKind.StoppedByFailure => new RemedyReport("cleanup", input.Nodes[FailedAt(group)].Name, self),
            ObstacleKind.With or ObstacleKind.After => new RemedyReport("start-group", Group: obstacle.Group),
            _ => null,
        };
    }

    private static int FailedAt(GroupFacts group)
    {
        var node = 0;
        while (group.FailCount(node) != GroupEntry.StoppedByFailure)
            node++;
        return node;
    }
}
