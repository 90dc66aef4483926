using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Tells from the peers' heartbeats whether one of them could serve a group that this node gives up.</summary>
internal sealed class Successors(ClusterConfig cluster, PeerTable peers, Func<AttributeTable> attributes)
{
    /// <param name="sequence">Only a peer that has echoed this packet counts, because its report is newer than that.</param>
    public bool AnyFor(Group declared, ulong sequence = 0)
    {
        foreach (var other in peers.Up)
        {
            if (peers[other].EchoedSequence >= sequence && IsCandidate(other, declared) && CouldServe(other, declared))
                return true;
        }

        return false;
    }

    public bool AnyStarts(Group declared)
    {
        foreach (var other in peers.Up)
        {
            if (peers[other].ReportOf(declared.Name) is { State: GroupState.Starting })
                return true;
        }

        return false;
    }

    /// <summary>Of a database's group: some standby has every acknowledged write.</summary>
    public bool IsSynchronous(Group declared) => CopiesOf(declared)?.Record is { IsSynchronous: true };

    /// <summary>An asynchronous standby that is behind is below the floor. Once the VIP is lost, every standby looks so.</summary>
    public bool HaveOnlyStaleCopies(Group declared) => CopiesOf(declared) is { Record.IsSynchronous: false, ReplicatingCopies: 0 };

    /// <summary>The next primary would have to wait for a standby, and only this node's copy could be one, after a rebuild.</summary>
    public bool CouldNotCommit(Group declared)
    {
        if (CopiesOf(declared) is not { Record.IsSynchronous: true } copies)
            return false;
        var clone = cluster.Order.Clones.SelectMany(group => group.Resources).OfType<OcfResource>().First(one => one.Name == copies.Clone);
        var mayCommitAlone = clone.CommitAlone ?? attributes().Find(CopyAttributes.CommitAloneKey(clone.Name)) is not null;
        return !mayCommitAlone && OthersOf(copies).Count(copies.IsRunning) < 2;
    }

    private CopyComparison? CopiesOf(Group declared)
    {
        if (GroupServices.CoordinatedRoleOf(declared, cluster.Topology) is not { } role)
            return null;
        var clones = cluster.Topology.Groups.First(group => group.Resources.Any(resource => resource.Name == role.Of));
        var nodes = cluster.Topology.Nodes.Select(node => node.Name).Where(node => Candidacy.IsCandidate(cluster.Topology, clones, node));
        return new(attributes(), role.Of, [.. nodes]);
    }

    private IEnumerable<string> OthersOf(CopyComparison copies) => copies.Nodes.Where(node => node != cluster.Name(cluster.Self));

    private bool IsCandidate(int other, Group declared) =>
        !peers[other].Last!.Standby && cluster.Declared(other) is { Standby: false, Maintenance: false }
        && Candidacy.IsCandidate(cluster.Topology, declared, cluster.Name(other));

    private bool CouldServe(int other, Group declared)
    {
        var report = peers[other].ReportOf(declared.Name) ?? default;
        if (report.LacksLink)
            return false;
        if (GroupServices.WithVipsOf(declared, cluster.Topology).Any(group => peers[other].ReportOf(group.Name) is { LacksLink: true }))
            return false;
        var copies = CopiesOf(declared);
        if (copies is not null && !MayBePromoted(cluster.Name(other), copies))
            return false;
        if (report.Eligibility.State != EligibilityState.Unready)
            return !report.Eligibility.RulesOut;
        // A database's standbys replicate through the lost VIP, so they become ready only when this primary has gone.
        return copies is not null && declared.Resources.ElementAtOrDefault(report.Eligibility.Cause) is PrimaryResource;
    }

    /// <summary>A synchronous standby that does not run, and is not covered, may be the only one that has confirmed a write.</summary>
    private bool MayBePromoted(string node, CopyComparison copies)
    {
        if (!copies.IsRunning(node) || copies.Record is { IsAlone: true })
            return false;
        return copies.Record is not { IsSynchronous: true }
            || OthersOf(copies).All(other => copies.IsRunning(other) || copies.MarkOf(other).IsCovered);
    }
}
