using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Remembers with which resources each group last served on any node, so that a broken appended resource cannot fail the next start.
/// Safety does not rest on it: the start order covers the whole group.
/// </summary>
internal sealed class ProvenParts(PeerTable peers, LocalGroups groups)
{
    private readonly (ImmutableArray<GroupEntry> Reports, long Revision)[] _read = new (ImmutableArray<GroupEntry>, long)[Roster.Capacity];

    /// <summary>Only of the groups that declare more.</summary>
    public IReadOnlyList<ProvenPart> Stored { get; private set; } = [];

    public void Restore(IReadOnlyList<ProvenPart> stored)
    {
        Stored = stored;
        foreach (var part in stored)
            groups.Find(part.Group)?.Prove(part.Hash);
    }

    /// <summary>True if <see cref="Stored"/> has changed.</summary>
    public bool Update(long revision)
    {
        foreach (var other in peers.Up)
        {
            var reports = peers[other].Last!.Groups;
            if (_read[other] != (reports, revision))
                Learn(reports);
            _read[other] = (reports, revision);
        }

        List<ProvenPart>? parts = null;
        foreach (var group in groups.All)
        {
            if (group.Serves)
                group.Prove(group.EstablishedHash);
            if (group.ProvenCount is not null)
                (parts ??= []).Add(new(group.Name, group.ProvenHash));
        }

        if (parts?.SequenceEqual(Stored) ?? Stored.Count == 0)
            return false;
        Stored = parts ?? [];
        return true;
    }

    /// <summary>An owner's report always counts. Another node's memory only informs a node that has none.</summary>
    private void Learn(ImmutableArray<GroupEntry> reports)
    {
        foreach (var report in reports)
        {
            if (report.State == GroupState.Started)
                groups.Find(report.Group)?.Prove(report.Proven != 0 ? report.Proven : report.Hash);
            else if (report.Proven != 0 && groups.Find(report.Group) is { ProvenHash: 0 } group)
                group.Prove(report.Proven);
        }
    }
}
