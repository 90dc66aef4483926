using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>What a change does to active-active groups, which it can disturb without any downtime.</summary>
internal static class AnycastNotes
{
    public static IEnumerable<string> Of(ClusterTopology before, ClusterTopology after) =>
        after.Groups.Where(group => group.IsActiveActive())
            .SelectMany(group => Of(before, before.Groups.FirstOrDefault(old => old.Name == group.Name), after, group))
            .Select(Sentence.Text);

    private static IEnumerable<Sentence> Of(ClusterTopology before, Group? old, ClusterTopology after, Group group)
    {
        var (was, now) = (Announcers(before, old), Announcers(after, group));
        if (string.Join(", ", now.Except(was, StringComparer.Ordinal)) is [_, ..] joining)
            yield return $"These directors start to announce {group.Name}: {joining}.";
        if (string.Join(", ", was.Except(now, StringComparer.Ordinal)) is [_, ..] leaving)
            yield return $"These directors withdraw {group.Name}: {leaving}.";
        if (old is null || was.Count == 0 || group.Resources.Any(resource => resource is DirectorResource { SyncDaemon: not null }))
            yield break;
        if (IpvsCompiler.ServicesOf(after, group).Join(IpvsCompiler.ServicesOf(before, old), IpvsCompiler.Key, IpvsCompiler.Key,
            (one, other) => Servers(one).SequenceEqual(Servers(other))).Contains(false))
        {
            yield return $"{group.Name} has no connection sync. Some connections from before this change of real servers are reset "
                + $"if a director leaves or joins while they last.";
        }
    }

    private static IEnumerable<(string, int, int, bool)> Servers(VirtualService service) =>
        service.RealServers.Select(server => (server.Address, server.Port, server.Weight, server.Drain));

    private static List<string> Announcers(ClusterTopology topology, Group? group) =>
        group is null || EnabledResources.Of(group) is not { Disabled: false } enabled || !enabled.IsActiveActive() ? []
        : [.. ActiveActive.Directors(topology, group).Where(name => !topology.Nodes.Any(node => node.Name == name && node.Standby))];
}
