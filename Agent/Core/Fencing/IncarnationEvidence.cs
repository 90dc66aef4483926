using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// Evidence that an absent node has not restarted. A node runs nothing without grants from a quorum, and each granter echoes its
/// incarnation. So while a quorum has seen no later incarnation, none has run anything.
/// </summary>
internal sealed class IncarnationEvidence(ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum)
{
    /// <summary>For a quorum of these members, this is the node's latest incarnation.</summary>
    public bool IsLatest(NodeSet members, int node, ulong incarnation)
    {
        var agreeing = NodeSet.None;
        foreach (var member in members)
            agreeing = SeenBy(member, node).Seen == incarnation ? agreeing.With(member) : agreeing;
        return quorum.Quorate(agreeing);
    }

    public IncarnationSnapshot Snapshot(int node)
    {
        var byMember = new (ulong, ulong)[Roster.Capacity];
        for (var i = 0; i < cluster.Roster.Count; i++)
            byMember[i] = SeenBy(i, node);
        return new IncarnationSnapshot(node, byMember);
    }

    /// <summary>A quorum of these members has seen no other incarnation of the node since the snapshot.</summary>
    public bool IsUnchanged(IncarnationSnapshot snapshot, NodeSet members)
    {
        var same = NodeSet.None;
        foreach (var member in members)
        {
            var (now, then) = (SeenBy(member, snapshot.Node), snapshot.ByMember[member]);
            // "Never seen" counts only if the member has not restarted, because a restart forgets whom it has seen.
            if (now.Seen == then.Seen && (now.Seen != 0 || (now.Observer != 0 && now.Observer == then.Observer)))
                same = same.With(member);
        }

        return quorum.Quorate(same);
    }

    private (ulong Observer, ulong Seen) SeenBy(int member, int node)
    {
        if (member == cluster.Self)
            return (self.Incarnation, peers[node].Incarnation);
        if (peers[member].Last is not { } last)
            return default;
        foreach (var echo in last.Echoes)
        {
            if (echo.Peer == node)
                return (last.Incarnation, echo.Incarnation);
        }

        return (last.Incarnation, 0);
    }
}

/// <param name="ByMember">Each member's own incarnation, and the latest one of <paramref name="Node"/> that it had seen; 0: none.</param>
internal sealed record IncarnationSnapshot(int Node, IReadOnlyList<(ulong Observer, ulong Seen)> ByMember);
