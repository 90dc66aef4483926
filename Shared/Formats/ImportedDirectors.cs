using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>Gives every virtual service a group with a director.</summary>
internal static class ImportedDirectors
{
    /// <summary>
    /// A service goes with its address. Addresses that no group holds were together on the active director, so they join the only group
    /// with a director, or else a new group.
    /// </summary>
    /// <param name="scripted">Addresses that LVS scripts add.</param>
    public static List<Group> Add(ImportedCluster cluster, IReadOnlyList<ImportedService> services,
        IReadOnlyList<IpResource> scripted, SyncDaemon? daemon)
    {
        var groups = cluster.Groups.ToList();
        var holders = ImportedServices.Holders(groups);
        var directing =
            services.Select(s => s.Group ?? (s.Key.Address is { } a && holders.TryGetValue(a, out var at) ? groups[at].Name : null))
            .ToHashSet(StringComparer.Ordinal);
        groups = groups.ConvertAll(g => directing.Contains(g.Name) ? WithDirector(g) : g);
        var homeless = services.Where(s => s.Group is null && s.Key.Address is { } a && !holders.ContainsKey(a))
            .DistinctBy(s => s.Key.Address).ToList();
        List<IpResource> addresses =
        [
            .. scripted.Where(ip => !holders.ContainsKey(IPAddress.Parse(ip.Address)))
                .Concat(homeless.Select(s => new IpResource { Name = "", Address = s.Key.Address!.ToString() }))
                .DistinctBy(ip => ip.Address, StringComparer.Ordinal)
                .Select(ip => ip with { Name = "ip-" + ImportedNames.Plain(ip.Address) }),
        ];
        // A firewall mark has no address, and goes with any director there is.
        if (services.Count > 0 && (addresses.Count > 0 || !groups.Exists(HasDirector)))
            House(groups, addresses, homeless.Count > 0 ? homeless[0] : services[0], cluster.Notes);
        if (daemon is not null && groups.FindIndex(HasDirector) is >= 0 and var first)
            groups[first] = groups[first] with { Resources = [.. groups[first].Resources.Select(r => r is DirectorResource d ? d with { SyncDaemon = daemon } : r)] };
        else if (daemon is not null && cluster.DaemonLines.Count == 0)
            cluster.Notes.Add(ImportNote.Of("sync-dropped", Dropped(daemon)) with { Differs = true });
        foreach (var (line, own) in cluster.DaemonLines)
        {
            if (groups.Exists(HasDirector))
                line.Translated($"Connections are synchronised over {own.Interface} with id {own.SyncId}: "
                    + $"master where the group runs, backup elsewhere.");
            else
                line.Warning(1, Dropped(own));
        }
        return groups;
    }

    private static Sentence Dropped(SyncDaemon daemon) => $"The sync daemon on {daemon.Interface} is not imported, "
        + $"because the files have no virtual service. If another program fills the IPVS table, start the daemon with ipvsadm.";

    private static void House(List<Group> groups, List<IpResource> addresses, ImportedService first, List<ImportNote> notes)
    {
        var directing = groups.FindAll(HasDirector);
        var held = ImportedServices.Holders(groups).Values.Distinct().ToList();
        var home = directing.Count == 1 ? groups.IndexOf(directing[0]) : addresses.Count == 0 && held.Count == 1 ? held[0] : -1;
        if (home < 0)
        {
            var name = "vip-" + (addresses.Count > 0 ? ImportedNames.Plain(addresses[0].Address) : $"fwmark-{first.Key.Fwmark}");
            groups.Add(new Group { Name = name });
            home = groups.Count - 1;
        }
        groups[home] = WithDirector(groups[home] with { Resources = [.. addresses, .. groups[home].Resources] });
        if (addresses.Count > 0)
        {
            var shown = string.Join(", ", addresses.Take(5).Select(a => a.Address)) + (addresses.Count > 5 ? ", …" : "");
            notes.Add(ImportNote.Of("group-made", $"No group in the files holds {shown}. The group {groups[home].Name} now does, "
                + $"so remove these addresses from the nodes' own network settings.") with
            { Differs = true });
        }
    }

    private static bool HasDirector(Group group) => group.Resources.OfType<DirectorResource>().Any();

    private static Group WithDirector(Group group) => HasDirector(group) ? group : group with
    {
        Resources =
            [.. group.Resources, new DirectorResource { Name = "director-" + group.Name.Replace("vip-", "", StringComparison.Ordinal) }],
    };
}
