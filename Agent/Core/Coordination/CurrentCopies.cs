using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Reads from the members' replica and primary records which copies a group may promote.</summary>
/// <param name="own">This node's replica records.</param>
internal sealed class CurrentCopies(
    ClusterConfig cluster, PeerTable peers, ViewAgreement views, Func<ImmutableArray<ReplicaEntry>> own, Func<AttributeTable> attributes)
{
    private (ClusterTopology? Topology, IReadOnlyList<ReplicatedDisk> Disks) _declared;

    /// <summary>Of a disk that the group promotes, if no member has a current copy or some copy is stale; otherwise null.</summary>
    public CopyShortage? Of(string group)
    {
        if (!ReferenceEquals(_declared.Topology, cluster.Topology))
            _declared = (cluster.Topology, ReplicatedDisk.In(cluster.Topology));
        CopyShortage? found = null;
        foreach (var disk in _declared.Disks)
        {
            if (!disk.RoleGroups.Contains(group, StringComparer.Ordinal) || cluster.Group(disk.Group) is not { Disabled: false })
                continue;
            var (all, members) = (IndexesOf(disk.Nodes), views.Accepted.Members);
            var record = Latest(disk.Name);
            var current = IndexesOf(record.Current) & all;
            if (current.IsEmpty || record.Data?.Lost == true)
                continue;
            if ((current & members).IsEmpty)
                return new CopyShortage(disk.Group, current, all & members, AreLost: true);
            if (current != all)
                found ??= new CopyShortage(disk.Group, current, (all - current) & members, AreLost: false);
        }

        return found;
    }

    /// <summary>The last primaries of the group's databases that are no members, and whose data would survive a power cycle.</summary>
    public NodeSet LostPrimaries(Group group)
    {
        var records = group.Resources.OfType<PrimaryResource>().Select(role => PrimaryRecord.In(attributes(), role.Of));
        var onDisk = records.OfType<PrimaryRecord>().Where(record => !record.IsInMemory);
        return IndexesOf(onDisk.Select(record => record.Node)) - views.Accepted.Members;
    }

    private NodeSet IndexesOf(IEnumerable<string> names) =>
        names.Select(name => cluster.Roster.IndexOf(name)).Where(index => index >= 0).Aggregate(NodeSet.None, (set, i) => set.With(i));

    private ReplicaRecord Latest(string disk)
    {
        var latest = ReplicaRecord.None(disk);
        foreach (var member in views.Accepted.Members)
        {
            foreach (var entry in member == cluster.Self ? own() : peers[member].Last!.Replicas)
                latest = entry.Record.Disk == disk && entry.Record.IsLaterThan(latest) ? entry.Record : latest;
        }

        return latest;
    }
}

/// <param name="Group">The group that runs the disk.</param>
/// <param name="Current">The nodes whose copies have every acknowledged write.</param>
/// <param name="Stale">The members with another copy.</param>
/// <param name="AreLost">None of <paramref name="Current"/> is a member.</param>
internal sealed record CopyShortage(string Group, NodeSet Current, NodeSet Stale, bool AreLost);
