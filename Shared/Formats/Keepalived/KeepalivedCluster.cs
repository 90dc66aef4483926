using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Makes one cluster of the keepalived.conf of one or more nodes.</summary>
internal static class KeepalivedCluster
{
    public static ImportedCluster Build(ImportContext context)
    {
        var files = KeepalivedNodes.Read(context);
        var (routers, interfaces) = (VirtualRouter.Join(files), new InterfaceNames());
        foreach (var router in routers)
            router.Interface = interfaces.Of(router.Instances.Select(instance => (instance.File, instance.Interface)));
        var members = new KeepalivedMembers(context, files, routers).Build();
        var builder = new KeepalivedGroups(context, interfaces, files.Count, members.Nodes[files.Count..]);
        var groups = builder.Build(routers);
        var services = new KeepalivedServiceMerge(context, files, new KeepalivedSelfChecks(context, files, members, groups)).Join();
        KeepalivedLostFailover.WarnOfScripts(context, files);
        foreach (var group in groups)
            KeepalivedLostFailover.WarnOfWeights(group, builder.GroupOf.First(instance => instance.Value == group.Name).Key.Line);
        var cluster = new ImportedCluster { Members = members, Mail = files.SelectMany(file => file.Globals.Mail) };
        cluster.Services.AddRange(services);
        cluster.Timeouts.AddRange(files.SelectMany(file => file.Globals.Timeouts));
        var (daemon, synced) = Daemon(files, interfaces, cluster);
        Direct(context, cluster.Services, groups, synced is null ? null : builder.GroupOf[synced]);
        // The first group's setting becomes the cluster's, unless it has a delay, which only a group's own can carry here.
        var common =
            new Failback { Mode = groups.FirstOrDefault()?.Failback?.Mode is FailbackMode.Off ? FailbackMode.Off : FailbackMode.On };
        (members.Failback, cluster.Daemon) = (common.Mode, daemon);
        cluster.Groups = groups.ConvertAll(group => group.Failback == common ? group with { Failback = null } : group);
        cluster.Owners = [.. groups.SelectMany(g => g.Preferences).OrderByDescending(p => p.Score)
            .Select(p => p.Node).Distinct(StringComparer.Ordinal)];
        cluster.Adjust = topology => WithNodes(topology, files, interfaces);
        if (files.Exists(file => file.Instances.Count > 0))
        {
            var note = ImportNote.Of("no-vrrp", $"Heartbeats on UDP port {members.Port} replace VRRP. "
                + $"Firewalls must pass that port between all nodes, and no other VRRP router can share these VIPs.");
            cluster.Notes.Add(note with { Differs = true });
        }

        if (members.Nodes.Count == 1)
        {
            cluster.Notes.Add(ImportNote.Of("one-file",
                $"This keepalived.conf describes only one node. "
                + $"Import the other nodes' files too, each in a directory named after its node."));
        }

        return cluster;
    }

    /// <summary>A node's priority would break a tie of scores and so cause a failback. keepalived never preempts between equals.</summary>
    private static ClusterTopology WithNodes(ClusterTopology topology, List<KeepalivedFile> files, InterfaceNames interfaces)
    {
        var ties = topology.Groups.Any(group => group.Conditions?.Any(condition => condition.Weight != 0) == true
            || group.Preferences.DistinctBy(preference => preference.Score).Count() < group.Preferences.Count);
        return topology with
        {
            Nodes =
            [
                .. topology.Nodes.Select(node => !node.Roles.Contains(NodeRole.Director) ? node : node with
                {
                    Interfaces = interfaces.On(files.Find(file => file.Node == node.Name)),
                    Priority = ties ? 100 : node.Priority,
                }),
            ],
        };
    }

    private static (SyncDaemon? Daemon, VrrpInstance? Instance) Daemon(List<KeepalivedFile> files, InterfaceNames interfaces,
        ImportedCluster cluster)
    {
        var all = files.Where(file => file.Globals.Daemon is not null)
            .Select(file => (File: file, file.Globals.Daemon!.Value.Statement.Line, Said: file.Globals.SyncDaemon(file.Instances)!.Value))
            .ToList();
        cluster.DaemonLines.AddRange(all.Select(one => (one.Line, one.Said.Daemon)));
        if (all is not [var first, ..])
            return default;
        var daemon =
            first.Said.Daemon with { Interface = interfaces.Of(all.Select(one => (one.File, (string?)one.Said.Daemon.Interface)))! };
        if (all.Count < files.Count)
            first.Line.Warning(1, $"Not all files have this line. It now applies on every node.");
        foreach (var other in all.Where(other => other.Said.Daemon with { Interface = daemon.Interface } != daemon))
            other.Line.Warning(1, $"This differs from {first.Line}, which now applies on every node.");
        return (daemon, first.Said.Instance);
    }

    /// <summary>
    /// Ties each service to a group. keepalived sets no address for a virtual server, so one whose address is no VIP gets none here.
    /// </summary>
    private static void Direct(ImportContext context, List<ImportedService> services, List<Group> groups, string? synced)
    {
        var holders = groups.SelectMany(group => group.Resources.OfType<IpResource>().Select(vip => (vip.Address, group.Name)))
            .ToDictionary(StringComparer.Ordinal);
        if (groups.Count == 0 && services.Count > 0)
            groups.Add(new Group { Name = "lvs" });
        foreach (var service in services)
        {
            if (service.Key.Address is { } address)
            {
                service.Group = holders.GetValueOrDefault(address.ToString());
                if (service.Group is null)
                    service.Line.Warning(1,
                        $"No vrrp_instance has the address {address}. "
                        + $"As with keepalived, the service is in the table, but nothing sets its address.");
            }
            else if (groups.Count > 1)
            {
                var key = "group." + ImportedNames.Plain(service.Shown);
                service.Group = context.Ask(key, ImportQuestionKind.Choice, $"Which group holds the addresses that get {service.Shown}?",
                    required: false, synced ?? groups[0].Name, groups.ConvertAll(group => group.Name));
                if (service.Group is null)
                    service.Line.Warning(1,
                        $"The files do not say which addresses get this mark. "
                        + $"It follows {synced ?? groups[0].Name} unless you answer {key}.");
            }

            service.Group ??= synced ?? groups[0].Name;
        }
    }
}
