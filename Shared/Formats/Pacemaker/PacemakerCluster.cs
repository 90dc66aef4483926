using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Makes a cluster of corosync.conf and of the CIB, as XML or in crm's syntax.</summary>
internal static class PacemakerCluster
{
    /// <param name="heartbeat">What ha.cf says, where Pacemaker runs on heartbeat.</param>
    public static ImportedCluster Build(ImportContext context, ImportedMembership? heartbeat = null)
    {
        var members = heartbeat ?? new ImportedMembership();
        members.Failback = FailbackMode.On;
        var cluster = new ImportedCluster { Members = members, OwnFailurePolicy = true };
        var corosync = CorosyncFile.Read(context.Each(FormatKind.Corosync));
        var cib = Cib.Read(context, corosync);
        var options = new ClusterOptions(cib);
        var nodes = new ClusterNodes(context, members, new AgentState(cib));
        nodes.Read(cib, options, corosync, cluster.Notes);
        var tree = new ResourceTree(cib, nodes);
        var resources = new ResourceImport(context, cib, options, tree, new Coordination(context, options, members));
        var sensors = new Sensors(context, members);
        resources.ReadRemoteNodes(nodes);
        resources.Read(nodes, sensors);
        cluster.Groups = GroupBuilder.Build(Units(cib, options, nodes, tree, sensors), nodes.Names, cluster.Notes);

        var levels = FenceLevelImport.Read(cib, nodes, resources.Devices);
        members.FenceDevices.AddRange(resources.Devices.Values);
        cluster.HadFencing = options.UsesWatchdog || (options.Fencing && tree.Primitives.Exists(p => p.Agent.Class is "stonith"));
        Quorum(cluster, options, corosync, context.Each(FormatKind.Corosync).Count > 0);
        if (heartbeat is null)
        {
            var vips = cluster.Groups.SelectMany(g => g.Resources).OfType<IpResource>().ToList();
            new ClusterPaths(context, members, nodes).Add(corosync, vips, cluster.Notes);
        }

        if (cluster.NeedsMajority)
        {
            var note = ImportNote.Of("database-downtime",
                $"A replicated database cannot be taken over while it runs. Plan downtime to stop it and to copy its attributes.");
            cluster.Notes.Add(note with { Differs = true });
        }

        nodes.AccountForLabels();
        CibAccount.Close(cib.Root);
        cluster.Owners = nodes.Names;
        cluster.Adjust = topology => topology with
        {
            // Pacemaker ranks no nodes. With different priorities, groups would move back between nodes of equal score.
            Nodes = [.. topology.Nodes.Select(n =>
                nodes.Names.Contains(n.Name, StringComparer.Ordinal) && n.Votes > 0 ? n with { Priority = 100 } : n)],
            FenceLevels = levels.Count > 0 ? levels : null,
        };
        return cluster;
    }

    private static List<Unit> Units(Cib cib, ClusterOptions options, ClusterNodes nodes, ResourceTree tree, Sensors sensors)
    {
        var locations = new Locations(cib, tree, nodes, sensors, options.Symmetric);
        locations.Read();
        sensors.Close(tree.Primitives);
        var orders = Ordering.All(cib, tree);
        var builder = new UnitBuilder(options, nodes, locations, GroupSplits.Of(cib, tree, orders));
        foreach (var (top, primitives) in tree.TopLevel)
            builder.Add(top, primitives);
        foreach (var unit in builder.Units.Where(u => u.Members.Exists(m => m.PrimaryRole is not null)).ToList())
            builder.AddPrimary(unit, unit.Members.Select(m => m.PrimaryRole).OfType<Resource>());
        // More than that is refused anyway, and long chains of constraints would only cost time.
        if (builder.Units.Count <= TopologyRules.MaxGroups)
        {
            var wanted = PrimaryVips.Merge(builder.Units, new Relations(cib, tree, builder, nodes, locations).Read(orders));
            new Dependencies(cib, builder.Units, nodes.Names).Add(wanted);
        }

        return builder.Units;
    }

    private static void Quorum(ImportedCluster cluster, ClusterOptions options, CorosyncFile corosync, bool hasCorosync)
    {
        var members = cluster.Members;
        var voters = members.Nodes.Count(n => n.Votes > 0);
        var fenced = members.FenceDevices.SelectMany(d => d.Nodes).ToHashSet(StringComparer.Ordinal);
        members.NoQuorum = options.NoQuorum(voters, members.Nodes.TrueForAll(n => fenced.Contains(n.Name)), cluster.NeedsMajority);
        cluster.LastNodeRan = CibValues.Means(options.Properties.Peek("no-quorum-policy"), "ignore");
        if (!hasCorosync && corosync.Nodes.Count == 0)
            return;
        corosync.SetTiming(members);
        // pcs sets two_node for a pair.
        corosync.TwoNode |= !hasCorosync && voters == 2;
        if (corosync.WaitsForAll)
        {
            cluster.Notes.Add(ImportNote.Of("wait-for-all",
                $"After a cold start, corosync waited for all nodes (wait_for_all). Here they wait for initdead at most.")
                with
            { Differs = true });
        }
        else if (voters == 2 && !cluster.NeedsMajority && !corosync.TwoNode && options.Properties["no-quorum-policy"] is not "ignore")
        {
            cluster.Notes.Add(ImportNote.Of("pair-runs-alone",
                $"Without two_node, a node that lost its peer had no quorum. Here it runs everything.") with
            { Differs = true });
        }
    }
}
