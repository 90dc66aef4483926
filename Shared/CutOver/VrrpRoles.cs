using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Tells the owner of a group without a VIP from keepalived's own state.</summary>
public static class VrrpRoles
{
    /// <summary>It matters where the group runs, but nothing on the host shows it.</summary>
    public static bool AreNeededFor(Group group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.Resources.All(resource => resource is RouteResource or RuleResource or DirectorResource)
            && (group.Notify is [_, ..] || group.Resources.Any(resource => resource is not DirectorResource));
    }

    /// <summary>The instances and sync groups that are master, as the import would name their groups.</summary>
    /// <param name="dump">The lines of keepalived.data.</param>
    public static IEnumerable<string> Masters(IEnumerable<string> dump) => InState("MASTER", dump).Select(ImportedNames.Plain);

    /// <summary>The instances and sync groups that would not become master, under keepalived's own names.</summary>
    internal static IEnumerable<string> Faulty(IEnumerable<string> dump) => InState("FAULT", dump);

    private static IEnumerable<string> InState(string wanted, IEnumerable<string> dump)
    {
        string? instance = null;
        foreach (var words in dump.Select(line => line.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries)))
        {
            if (words is ["VRRP", "Instance", "=", .. var name])
                instance = string.Join(' ', name);
            else if (words is ["State", "=", var state] && state == wanted && instance is not null)
                yield return instance;
            else if (words is ["VRRP", "Sync", "Group", "=", var group, var shared] && shared == wanted)
                yield return group;
        }
    }
}
