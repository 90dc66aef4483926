using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Makes a group of each virtual router, or of those that a sync group ties together. Priorities become scores.</summary>
/// <param name="fileless">Nodes whose own file is missing.</param>
internal sealed class KeepalivedGroups(ImportContext context, InterfaceNames interfaces, int files, List<ImportedNode> fileless)
{
    private readonly KeepalivedResources _resources = new(interfaces);
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    public Dictionary<VrrpInstance, string> GroupOf { get; } = [];

    public List<Group> Build(List<VirtualRouter> routers)
    {
        var routerOf = routers.SelectMany(router => router.Instances.Select(instance => (instance, router))).ToDictionary();
        var (groups, taken) = (new List<Group>(), new HashSet<VirtualRouter>());
        foreach (var router in routers.Where(taken.Add))
        {
            List<VirtualRouter> together = [router];
            for (var i = 0; i < together.Count; i++)
            {
                together.AddRange(together[i].Instances.SelectMany(instance => instance.File.SyncGroupOf(instance)?.Members ?? [])
                    .Select(member => routerOf[member]).Where(taken.Add).ToList());
            }

            groups.Add(Group(together));
        }

        return groups;
    }

    private Group Group(List<VirtualRouter> routers)
    {
        var instances = routers.SelectMany(router => router.Instances).ToList();
        var syncs = instances.Select(instance => (instance.File, Sync: instance.File.SyncGroupOf(instance)!))
            .Where(one => one.Sync is not null).Distinct().ToList();
        var nodes = instances.GroupBy(instance => instance.File).ToList();
        var name = Unique(ImportedNames.Plain(syncs is [var (_, sync), ..] ? sync.Block.Value : instances[0].Name));
        instances.ForEach(instance => GroupOf[instance] = name);
        if (routers.Count > 1)
            WarnOfDifferences(routers, nodes);
        var merge = new KeepalivedMerge(nodes.Count);
        var group = new Group
        {
            Name = name,
            Resources = _resources.Of(instances),
            Conditions = merge.Conditions(Conditions(instances, syncs)),
            Notify = merge.Hooks([.. instances.SelectMany(i => i.Tracking.Hooks(i.File).Select(hook => (i.File.Node, hook))),
                .. syncs.SelectMany(s => s.Sync.Tracking.Hooks(s.File).Select(hook => (s.File.Node, hook)))]),
            Preferences =
                [.. nodes.Select(own => new NodePreference(own.Key.Node, own.Max(i => i.Priority))), .. Assumed(name, instances)],
            PreferredOnly = nodes.Count < files,
        };
        KeepalivedElection.Warn(group, routers);
        return KeepalivedElection.Apply(group, nodes);
    }

    private static void WarnOfDifferences(List<VirtualRouter> routers, List<IGrouping<KeepalivedFile, VrrpInstance>> nodes)
    {
        foreach (var own in nodes.Where(own => own.Key.SyncGroupOf(own.First())?.Members.Count != routers.Count))
            own.First()
                .Line.Warning(1, $"The files differ in their sync groups. All instances that any file ties together now move together.");
    }

    private List<(string Node, NodeCondition Condition)> Conditions(
        List<VrrpInstance> instances, List<(KeepalivedFile File, VrrpSyncGroup Sync)> syncs)
    {
        var said = new List<(KeepalivedFile File, NodeCondition Condition)>();
        var untracked = KeepalivedResources.Untracked(instances);
        foreach (var instance in instances)
        {
            var file = instance.File;
            var owner = instance.Priority == VrrpInstance.Owner;
            var synced = file.SyncGroupOf(instance) is { KeepsWeights: false, Members.Count: > 1 };
            said.AddRange(instance.Tracking.Conditions(file, owner, synced, file.Instances.IndexOf(instance))
                // keepalived skips a track_interface that names the instance's own.
                .Where(c => instance.TracksInterface || c is not InterfaceCondition link || link.Interface != instance.Interface)
                .Select(c => (file, c)));
            said.AddRange(instance.Vips.Where(vip => vip is { TrackCarrier: null, Interface: not null } && untracked.Contains(vip.Address))
                .Select(vip => (file, (NodeCondition)KeepalivedTrackers.Link(vip.Interface!))));
            // The agent watches the interfaces of VIPs by itself. keepalived also watches the one that carries the adverts.
            if (instance is { TracksInterface: true, Interface: { } primary }
                && !instances.Exists(i => i.File == file && i.Vips.Any(vip => vip.Interface == primary && vip.TrackCarrier != false)))
            {
                said.Add((file, KeepalivedTrackers.Link(primary)));
            }
        }

        foreach (var (file, sync) in syncs)
        {
            var owner = sync.Members.Exists(member => member.Priority == VrrpInstance.Owner);
            said.AddRange(sync.Tracking.Conditions(file, owner, synced: false, position: null).Select(condition => (file, condition)));
        }

        return said.ConvertAll(one =>
            (one.File.Node, one.Condition is InterfaceCondition link && interfaces.Of((one.File, link.Interface)) is { } name
            ? link with { Name = ImportedNames.Plain(name), Interface = name }
            : one.Condition));
    }

    /// <summary>
    /// Without its file, a node ranks below a file that looks like the master's, and above one that looks like a backup's.
    /// </summary>
    private IEnumerable<NodePreference> Assumed(string group, List<VrrpInstance> instances)
    {
        var best = instances.MaxBy(instance => instance.Priority)!;
        var hasMaster = best.StartsAsMaster || best.Priority > 100 || best.Failback.Mode is not FailbackMode.On;
        var lowest = instances.Min(instance => instance.Priority);
        foreach (var (i, node) in fileless.Index())
        {
            var assumed = i == 0 && !hasMaster ? best.Priority + 10 : Math.Max(1, lowest - 10);
            var answer = context.Ask($"priority.{node.Name}.{group}", ImportQuestionKind.Text,
                $"Which priority does {node.Name} have in {group}?", required: false, assumed.ToString(CultureInfo.InvariantCulture));
            var valid = KeepalivedValues.Integer(answer) is >= 1 and <= 255 and var given ? (int?)given : null;
            if (answer is not null && valid is null)
                best.Line.Error(1, $"The priority of {node.Name} must be a number from 1 to 255.");
            else if (answer is null)
                best.Line.Warning(1, $"{node.Name} is assumed to have priority {assumed}.");
            yield return new NodePreference(node.Name, valid ?? assumed);
        }
    }

    private string Unique(string name)
    {
        var unique = name;
        for (var i = 2; !_names.Add(unique); i++)
            unique = FormattableString.Invariant($"{name}-{i}");
        return unique;
    }
}
