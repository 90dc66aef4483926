using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>How a node that has observed joins the cluster.</summary>
/// <param name="Found">What runs here.</param>
/// <param name="Owners">The node stays on standby until it hears these, so that it cannot take what they hold.</param>
internal sealed record Adoption(IReadOnlyList<FoundGroup> Found, IReadOnlyList<string> Owners)
{
    public required IReadOnlyList<string> Groups { get; init; }

    /// <summary>A watchdog is not fed while services run without a lease, so it would reset the node before it has one.</summary>
    public bool DefersWatchdog => Found.Any(g => g.IsComplete && g.Group.Resources.Any(r => !r.EndsWithLease));

    /// <summary>With only the groups that run in part. They are stopped like any left-over.</summary>
    public ClusterTopology Partial(ClusterTopology topology) =>
        topology with { Groups = [.. topology.Groups.Where(g => Found.Any(f => !f.IsComplete && f.Group.Name == g.Name))] };
}
