using ClusterPortal.Shared.Formats.Common;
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

    /// <summary>The instances and sync groups that are master. It is part of the released interface; the agent reads the log.</summary>
    /// <param name="dump">The lines of keepalived.data.</param>
    public static IEnumerable<string> Masters(IEnumerable<string> dump)
    {
        string? instance = null;
        foreach (var words in dump.Select(line => line.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries)))
        {
            if (words is ["VRRP", "Instance", "=", .. var name])
                instance = string.Join(' ', name);
            else if (words is ["State", "=", "MASTER"] && instance is not null)
                yield return ImportedNames.Plain(instance);
            else if (words is ["VRRP", "Sync", "Group", "=", var group, "MASTER"])
                yield return ImportedNames.Plain(group);
        }
    }
}
