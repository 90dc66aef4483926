namespace ClusterPortal.Shared.Topology;

/// <summary>Which <see cref="TakeoverPolicy"/> suits a group.</summary>
public static class GroupTakeover
{
    /// <summary>
    /// The policy of an imported group: the timeout if its cluster has no fencing, the split-brain risk is accepted and a second copy
    /// would corrupt nothing. Else null, which is the default.
    /// </summary>
    public static TakeoverPolicy? ForImport(ClusterTopology topology, Group group) =>
        IsOpen(topology, group) && topology.Quorum.AcceptSplitRisk && DataOf(group) is null ? TakeoverPolicy.Timeout : null;

    /// <summary>The resource because of which the user must choose the policy of an imported group; null: there is none.</summary>
    public static Resource? MustChoose(ClusterTopology topology, Group group) => IsOpen(topology, group) ? DataOf(group) : null;

    /// <summary>The first exclusive block device, virtual machine or primary role: a second copy of it corrupts data.</summary>
    public static Resource? DataOf(Group group)
    {
        return group.Resources.FirstOrDefault(resource => OutlivesAgent(resource) && resource.Has(ResourceTraits.HoldsData));
    }

    /// <summary>It is exclusive, and keeps running on a node whose agent has died.</summary>
    public static bool OutlivesAgent(Resource resource) => resource is { Exclusive: true, OnEveryMember: false, EndsWithLease: false };

    private static bool IsOpen(ClusterTopology topology, Group group)
    {
        return topology is { FenceDevices.Count: 0, Nodes.Count: > 1, Quorum.NoQuorum: NoQuorumPolicy.Stop }
            && group.Resources.Any(OutlivesAgent);
    }
}
