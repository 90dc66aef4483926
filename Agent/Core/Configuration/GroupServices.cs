using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>A service is any resource but a VIP, director or route. It is slow to start, and its stop ends sessions.</summary>
internal static class GroupServices
{
    public static bool IsService(Resource resource) => !resource.Has(ResourceTraits.NetworkOnly);

    /// <summary>It draws or directs traffic, so a hold does not keep it.</summary>
    public static bool IsNetwork(Resource resource) => resource.EndsWithLease || resource.Has(ResourceTraits.RoutingEntry);

    public static bool AnyIn(Group group) => group.Resources.Any(IsService);

    /// <summary>The group has a service, or one that follows it has.</summary>
    public static bool AnyStopsWith(string group, ClusterTopology topology) => topology.Groups
        .Where(other => !other.Disabled && AnyIn(other))
        .Any(other => other.Name == group || GroupOrder.Follows(other.Name, group, name => Find(topology, name)));

    private static Group? Find(ClusterTopology topology, string name) => topology.Groups.FirstOrDefault(group => group.Name == name);
}
