using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>What a person can do so that a group finds a place.</summary>
internal static class Remedies
{
    /// <summary>
    /// For the nodes that need the fewest changes. What names the same node is needed together, different nodes are alternatives, and what
    /// names none is needed in any case.
    /// </summary>
    public static IReadOnlyList<RemedyReport> For(PlacementInput picture, GroupPlan placement)
    {
        var ways = new List<List<RemedyReport>>();
        for (var i = 0; i < placement.Candidates.Count; i++)
        {
            if (Way(picture, placement, i) is { } way)
                ways.Add(way);
        }

        if (ways.Count == 0)
            return [];
        var fewest = ways.Min(way => way.Count);
        return [.. ways.Where(way => way.Count == fewest).SelectMany(way => way).Distinct()];
    }

    /// <summary>Null where nothing short of another topology helps.</summary>
    private static List<RemedyReport>? Way(PlacementInput picture, GroupPlan placement, int node)
    {
        var way = new List<RemedyReport>();
        foreach (var obstacle in placement.Candidates[node].Obstacles)
        {
            if (Remedy(picture, placement.Group, node, obstacle) is not { } remedy)
                return null;
            way.Add(remedy);
        }

        return way;
    }

    private static RemedyReport? Remedy(PlacementInput picture, GroupFacts group, int node, Obstacle obstacle)
    {
        var (name, self) = (picture.Nodes[node].Name, group.Declared.Name);
        return obstacle.Reason switch
        {
            "disabled" => new RemedyReport("enable", Group: self),
            "not-preferred" => new RemedyReport("allow-node", name, self),
            "not-member" => new RemedyReport("power-on", name),
            "standby" => new RemedyReport("online", name),
            "maintenance" => new RemedyReport("end-maintenance", name),
            "condition" => new RemedyReport("fix-condition", name, self),
            "host" => new RemedyReport("fix-host", name, self),
            "failed" => new RemedyReport("cleanup", name, self),
            "stopped-by-failure" => new RemedyReport("cleanup", picture.Nodes[FailedAt(group)].Name, self),
            "with" or "after" => new RemedyReport("start-group", Group: obstacle.Group),
            _ => null,
        };
    }

    private static int FailedAt(GroupFacts group)
    {
        var node = 0;
        while (group.FailCount(node) != Obstacles.StoppedByFailure)
            node++;
        return node;
    }
}
