using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// The VIPs that a deferred edit takes from a group, and that a crash has closed. A start order covers only declared resources, and a
/// revision may have given these to another group while the agent was away, so the owner checks them itself.
/// </summary>
internal sealed class FormerVips(ClusterConfig cluster, PeerTable peers)
{
    /// <summary>A peer with this node's revision cannot start them any more, and its report covers what it started before.</summary>
    /// <param name="possibleHolders">The nodes of which the start order does not show that they hold no address.</param>
    public bool AreFree(LocalGroup group, Group declared, NodeSet possibleHolders)
    {
        var covered = declared.Resources.Select(resource => resource.Identity).ToHashSet(StringComparer.Ordinal);
        List<Resource> former = [.. group.Resources.OfType<IpResource>().Where(vip => !covered.Contains(vip.Identity))];
        if (former.Count == 0)
            return true;
        var held = new HeldIdentities(cluster);
        foreach (var other in possibleHolders.Without(cluster.Self))
        {
            if (!peers.Up.Contains(other) || peers[other].Last is not { } last || last.Revision != cluster.Revision)
                return false;
            foreach (var report in last.Groups.Where(report => !report.Idle))
                held.Add(report.Group, cluster.History.ResourcesOf(report));
        }

        return !held.Conflict(declared with { Resources = former });
    }
}
