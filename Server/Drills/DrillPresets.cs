using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Drills;

/// <summary>Drills that fit a cluster as it is.</summary>
public static class DrillPresets
{
    private const int LeastSeconds = 10;

    public static IReadOnlyList<DrillPlan> Of(ClusterStatus status)
    {
        var voters = status.Topology.Nodes.Where(n => n.Votes > 0).OrderByDescending(n => Runs(status, n)).ThenByDescending(n => n.Priority).ThenBy(n => n.Name, StringComparer.Ordinal).Select(n => n.Name).ToList();
        // Five deadtimes: one to notice, two for promises and views, the rest to look at.
        var seconds = Math.Max(LeastSeconds, (5 * status.Topology.Timing.DeadtimeMs / 1_000) + 1);
        var drills = new List<DrillPlan>();
        if (voters is [var first, var second, var third])
        {
            LinkCut a = new(first, third), b = new(first, second), c = new(second, third);
            drills.Add(new("firewall", [new("first and third", [a], seconds), new("first alone", [a, b], seconds), new("everybody alone", [a, b, c], seconds), new("healed", [], seconds)]));
        }

        if (voters.Count > 1)
            drills.Add(new("isolate-owner", [new("owner alone", [.. voters.Skip(1).Select(v => new LinkCut(voters[0], v))], seconds), new("healed", [], seconds)]));
        return drills;
    }

    private static bool Runs(ClusterStatus status, Node node) =>
        ClusterView.Of(status).WithoutWatch.Groups.Any(group => group.Owners.Contains(node.Name, StringComparer.Ordinal));
}
