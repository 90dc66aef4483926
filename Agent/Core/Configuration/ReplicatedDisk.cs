using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>A promotable clone that runs a DRBD resource.</summary>
/// <param name="Name">The DRBD resource.</param>
/// <param name="Group">The clone's group.</param>
/// <param name="Nodes">Those that may run a copy, in ordinal order.</param>
/// <param name="RoleGroups">The groups that hold its primary role.</param>
public sealed record ReplicatedDisk(
    string Name, OcfResource Resource, string Group, IReadOnlyList<string> Nodes, IReadOnlyList<string> RoleGroups)
{
    /// <summary>Disks with a record. It bounds the length of a heartbeat, as does that of a name.</summary>
    public const int Most = ReplicaEntry.Most;

    private const int LongestName = 64;

    public static IReadOnlyList<ReplicatedDisk> In(ClusterTopology topology) =>
    [
        .. topology.Groups.SelectMany(group => group.Resources.OfType<OcfResource>().Select(clone => Of(topology, group, clone)))
            .OfType<ReplicatedDisk>().DistinctBy(disk => disk.Name, StringComparer.Ordinal).Take(Most),
    ];

    /// <summary>The groups that promote a copy of one of these resources.</summary>
    internal static IEnumerable<string> RoleGroupsOf(ClusterTopology topology, IReadOnlyList<Resource> clones) => topology.Groups
        .Where(group => group.Resources.OfType<PrimaryResource>().Any(role => clones.Any(clone => clone.Name == role.Of)))
        .Select(group => group.Name);

    private static ReplicatedDisk? Of(ClusterTopology topology, Group group, OcfResource clone)
    {
        if (clone.Promotable != true || clone.Parameters.GetValueOrDefault("drbd_resource") is not { Length: > 0 and <= LongestName } name
            || !System.Text.Ascii.IsValid(name))
            return null;
        var nodes = topology.Nodes.Select(node => node.Name).Where(node => Candidacy.IsCandidate(topology, group, node));
        return new ReplicatedDisk(name, clone, group.Name, [.. nodes.Order(StringComparer.Ordinal)], [.. RoleGroupsOf(topology, [clone])]);
    }
}
