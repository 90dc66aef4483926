using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// Decides when this node proposes a view. Safety rests on terms and quorums, so this only has to make some member propose, and the
/// others refrain. Ranks do that while all members have one revision. Otherwise each may rank another first.
/// </summary>
internal sealed class Proposers(StepContext step, ClusterConfig cluster, PeerTable peers)
{
    private const int KeepalivesPerTurn = 2;

    /// <summary>Turns double in each round, so that a slow disk or network gets its time.</summary>
    private const int MostDoublings = 3;

    private NodeSet _waiting;
    private int _round;

    /// <summary>When this node proposes although it is not preferred.</summary>
    public Instant TurnAt { get; private set; } = Instant.Never;

    /// <param name="accepted">This node's view.</param>
    public bool IsPreferred(NodeSet partition, View accepted)
    {
        var coordinator = accepted.Id.Proposer;
        if (accepted.Members != partition || peers.AllHave(cluster.Revision, partition))
            return cluster.Best(partition) == cluster.Self;
        if (coordinator == cluster.Self)
            return !HasRivalAhead(accepted);
        // A coordinator that has missed its own removal would never propose the new voters.
        var last = peers[coordinator].Last!;
        var stays = last.Accepted == accepted && (cluster.Declared(coordinator) is not null || last.Revision >= cluster.Revision);
        return !stays && cluster.Best(partition) == cluster.Self;
    }

    /// <summary>The members take turns, by name. True once for each turn of this node.</summary>
    /// <param name="waiting">The members of a partition for which no preferred node may come forward; otherwise none.</param>
    public bool TakeTurn(NodeSet waiting)
    {
        if (waiting != _waiting)
        {
            (_waiting, _round) = (waiting, 0);
            TurnAt = waiting.IsEmpty ? Instant.Never : step.Now + Turns(Ahead(waiting).Count + 1);
        }

        if (step.Now < TurnAt)
            return false;
        var (ahead, restOfRound) = (Ahead(waiting).Count, Turns(waiting.Count - Ahead(waiting).Count));
        _round = Math.Min(_round + 1, MostDoublings);
        TurnAt = step.Now + restOfRound + Turns(ahead);
        return true;
    }

    private TimeSpan Turns(int count) => cluster.Keepalive * ((count * KeepalivesPerTurn) << _round);

    /// <summary>Two nodes that have proposed the same term would also repeat their proposals at the same moment.</summary>
    private bool HasRivalAhead(View own)
    {
        foreach (var other in Ahead(own.Members))
        {
            if (peers[other].Last!.Proposed is var theirs && theirs.Id.Term >= own.Id.Term && theirs.Members == own.Members)
                return true;
        }

        return false;
    }

    private NodeSet Ahead(NodeSet members)
    {
        var ahead = NodeSet.None;
        foreach (var member in members)
        {
            if (string.CompareOrdinal(cluster.Name(member), cluster.Name(cluster.Self)) < 0)
                ahead = ahead.With(member);
        }

        return ahead;
    }
}
