using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Tells the owner of a group without a VIP from keepalived's own state.</summary>
public static class VrrpRoles
{
    /// <summary>It matters where the group runs, but nothing on the host shows it.</summary>
    public static bool AreNeededFor(Group group)
    {
        return group.Resources.All(resource => resource is RouteResource or RuleResource or DirectorResource)
            && (group.Notify is [_, ..] || group.Resources.Any(resource => resource is not DirectorResource));
    }
}
