using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>What an agent does with the groups that it finds running at its start.</summary>
public static class FoundGroups
{
    /// <summary>
    /// The names of those that count as running from the first report on. A clone is normally started again, which changes nothing. But a
    /// group above it would be stopped meanwhile, nothing starts an unmanaged one, and a promotable one must not go on replicating
    /// on a node that is standby or has shut its agent down.
    /// </summary>
    public static IReadOnlyList<string> ToAdopt(ClusterTopology topology, IEnumerable<Group> running)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var found = running.ToList();
        var adopted = found.FindAll(group => !group.OnEveryMember || group.Unmanaged == true
            || group.Resources.Any(resource => resource is OcfResource { Promotable: true }));
        return [.. found.Where(group => adopted.Contains(group) || adopted.Exists(above => Follows(above, group))).Select(g => g.Name)];

        bool Follows(Group above, Group clone) =>
            GroupOrder.Follows(above.Name, clone.Name, name => topology.Groups.FirstOrDefault(group => group.Name == name));
    }
}
