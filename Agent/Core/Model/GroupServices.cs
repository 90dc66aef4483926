using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>A service is any resource but a VIP, director or route. It is slow to start, and its stop ends sessions.</summary>
internal static class GroupServices
{
    public static bool IsService(Resource resource) => !resource.Has(ResourceTraits.NetworkOnly);

    /// <summary>It draws or directs traffic, so a hold does not keep it.</summary>
    public static bool IsNetwork(Resource resource) => resource.EndsWithLease || resource.Has(ResourceTraits.RoutingEntry);

    public static bool AnyIn(Group group) => group.Resources.Any(IsService);

    /// <summary>The group of that constraint does not run without the one that it names.</summary>
    public static bool IsRequirement(GroupConstraint constraint) =>
        constraint is { Kind: ConstraintKind.With } or { Kind: ConstraintKind.After, Optional: not true };

    public static PrimaryResource? CoordinatedRoleOf(Group group, ClusterTopology topology) =>
        group.Resources.OfType<PrimaryResource>().FirstOrDefault(role => role.IsCoordinatedIn(topology.Groups));

    /// <summary>For a group with a database's primary role and no VIP: those that run with it, and have the primary's VIPs.</summary>
    public static IEnumerable<Group> WithVipsOf(Group group, ClusterTopology topology)
    {
        if (HasVip(group) || CoordinatedRoleOf(group, topology) is null)
            return [];
        return topology.Groups.Where(other => HasVip(other) && other.Constraints.Any(IsWithGroup));

        static bool HasVip(Group one) => one.Resources.Any(resource => resource is IpResource);

        bool IsWithGroup(GroupConstraint constraint) => constraint.Kind == ConstraintKind.With && constraint.Group == group.Name;
    }

    /// <summary>The groups with services among this one and those that do not run without it.</summary>
    public static IEnumerable<Group> StoppingWith(string group, ClusterTopology topology)
    {
        var found = topology.Groups.Where(other => other.Name == group).ToList();
        for (var i = 0; i < found.Count; i++)
        {
            var name = found[i].Name;
            var followers = topology.Groups.Where(other => other.Constraints.Any(c => c.Group == name && IsRequirement(c)));
            found.AddRange([.. followers.Except(found)]);
        }

        return found.Where(other => !other.Disabled && AnyIn(other));
    }
}
