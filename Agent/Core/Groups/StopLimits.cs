using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// How long a group's stop can take on a node. The topology does not show the time that a unit or an OCF agent has there, nor what an
/// absent node's own revision says, so each node reports the limit of its slowest group.
/// </summary>
internal sealed class StopLimits(ClusterConfig cluster, LocalNode self, PeerTable peers)
{
    /// <summary>Zero for a group that ends with the lease.</summary>
    public TimeSpan Of(Group group, int node)
    {
        var services = group.Resources.Where(resource => !resource.EndsWithLease).ToList();
        var declared = TimeSpan.FromMilliseconds(services.Sum(service => (long)ResourceTimeouts.StopMs(service)));
        var hasThisRevision = node == cluster.Self || peers[node].Last?.Revision == cluster.Revision;
        if (services.Count == 0 || (hasThisRevision && !services.Exists(DependsOnNode)))
            return declared;
        var reported = ReportedBy(node);
        // An agent of 0.7.0 reports nothing, and a report is lost with this agent's restart. Such a node has the others' units.
        if (reported == TimeSpan.Zero && services.Exists(DependsOnNode))
            reported = LongestReported();
        return Longer(reported, declared);
    }

    /// <summary>On whichever node it takes longest.</summary>
    public TimeSpan Anywhere(Group group)
    {
        var longest = TimeSpan.Zero;
        foreach (var node in cluster.Nodes)
            longest = Longer(longest, Of(group, node));
        return longest;
    }

    private static TimeSpan Longer(TimeSpan a, TimeSpan b) => a > b ? a : b;

    private static bool DependsOnNode(Resource resource) =>
        resource.StopTimeoutMs == ResourceTimeouts.OmittedMs && ResourceTimeouts.HasOwnTimes(resource);

    private TimeSpan ReportedBy(int node) => node == cluster.Self ? self.LongestStop : peers[node].Last?.LongestStop ?? TimeSpan.Zero;

    private TimeSpan LongestReported()
    {
        var longest = TimeSpan.Zero;
        foreach (var node in cluster.Known)
            longest = Longer(longest, ReportedBy(node));
        return longest;
    }
}
