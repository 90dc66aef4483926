namespace ClusterPortal.Shared.Topology;

/// <summary>Groups whose routed VIPs are clones: every director announces them (anycast), and routers spread the flows.</summary>
public static class ActiveActive
{
    public static bool IsActiveActive(this Group group) => group is not null && Covers(group.Resources);

    /// <summary>A group holds only clones or none, so its first resource settles most cases.</summary>
    public static bool Covers(IReadOnlyList<Resource> resources) =>
        resources is [{ OnEveryMember: true }, ..] && resources.Any(resource => resource is IpResource);

    /// <summary>The nodes that the topology wants to announce the group's VIPs.</summary>
    public static IEnumerable<string> Directors(ClusterTopology topology, Group group)
    {
        var witness = topology.Quorum.Policy == QuorumPolicy.Witness ? topology.Quorum.Witness : null;
        return topology.Nodes.Where(node => node.Roles.Contains(NodeRole.Director)).Select(node => node.Name)
            .Where(name => name != witness && Rules.GroupRules.Allowed(group, name));
    }
}
