using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// Failure detection, and the partition that follows from all nodes' reports. A peer is up while a packet that it echoed was sent within
/// deadtime, so a one-way link counts as down.
/// </summary>
internal sealed class Connectivity(StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum)
{
    private readonly NodeSet[] _rows = new NodeSet[Roster.Capacity];
    private readonly NodeSet[] _lastRows = new NodeSet[Roster.Capacity];
    private readonly int[] _running = new int[Roster.Capacity];
    private readonly int[] _lastRunning = new int[Roster.Capacity];
    private readonly VoteState?[] _lastVotes = new VoteState?[Roster.Capacity];
    private NodeSet _lastCandidates;
    private bool _stale = true;

    /// <summary>The best clique that this node belongs to.</summary>
    public NodeSet Partition { get; private set; } = NodeSet.Of(cluster.Self);

    /// <summary>For operators: the partition without the peers that count themselves in another one.</summary>
    public NodeSet Agreed { get; private set; } = NodeSet.Of(cluster.Self);

    /// <summary>True when <see cref="Agreed"/> has changed.</summary>
    public bool Agree()
    {
        var agreed = NodeSet.Of(cluster.Self);
        foreach (var other in Partition & peers.Up)
        {
            if (peers[other].Last!.Partition.Contains(cluster.Self))
                agreed = agreed.With(other);
        }

        var before = Agreed;
        Agreed = agreed;
        return agreed != before;
    }

    /// <summary>Votes or priorities have changed.</summary>
    public void Invalidate() => _stale = true;

    /// <summary>Updates <see cref="PeerTable.Up"/>, and returns the peers that came and went.</summary>
    public (NodeSet Came, NodeSet Went) Refresh(bool mayDeclareDead)
    {
        var up = NodeSet.None;
        foreach (var other in cluster.Nodes.Without(cluster.Self))
        {
            var peer = peers[other];
            if (peer.Last is not null && (UpUntil(peer) > step.Now || (!mayDeclareDead && peers.Up.Contains(other))))
                up = up.With(other);
        }

        var came = up - peers.Up;
        var went = peers.Up - up;
        peers.Up = up;
        if (!came.IsEmpty || !went.IsEmpty)
            step.Changed = true;
        return (came, went);
    }

    /// <summary>Computes the partition anew when anything it depends on has changed.</summary>
    /// <param name="running">The <see cref="GroupStake"/> of a node's groups.</param>
    public void ComputePartition(Func<int, int> running)
    {
        var candidates = peers.Up.With(cluster.Self);
        _rows[cluster.Self] = peers.Up;
        _running[cluster.Self] = running(cluster.Self);
        foreach (var other in peers.Up)
        {
            // Only links among this node's own peers can be part of its clique.
            _rows[other] = peers[other].Last!.Up & candidates;
            _running[other] = running(other);
        }

        if (!_stale && candidates == _lastCandidates && SameAsLast(candidates))
            return;
        _stale = false;
        _lastCandidates = candidates;
        foreach (var member in candidates)
        {
            _lastRows[member] = _rows[member];
            _lastRunning[member] = _running[member];
            _lastVotes[member] = peers[member].Last?.Votes;
        }

        var mutual = candidates;
        foreach (var other in peers.Up)
        {
            if (!_rows[other].Contains(cluster.Self))
                mutual = mutual.Without(other);
        }

        var partition = Partitions.Best(_rows, mutual, quorum.QuorateForEach, quorum.VotesOf, n => _lastRunning[n], cluster.Priority,
            cluster.Name);
        if (partition == Partition)
            return;
        Partition = partition;
        step.Changed = true;
    }

    /// <summary>
    /// Uses the longer deadtime: a peer whose revision has a longer one may also send less often, and a takeover waits for its lease in
    /// any case.
    /// </summary>
    private Instant UpUntil(Peer peer)
    {
        var deadtime = peer.Last is { } last && last.Lease > cluster.Deadtime ? last.Lease : cluster.Deadtime;
        var until = peer.AliveAt(cluster.Keepalive) + deadtime;
        return peer.Up ? Instant.Max(until, peers.GraceUntil) : until;
    }

    private bool SameAsLast(NodeSet candidates)
    {
        foreach (var member in candidates)
        {
            if (_rows[member] != _lastRows[member] || _running[member] != _lastRunning[member]
                || peers[member].Last?.Votes != _lastVotes[member])
                return false;
        }

        return true;
    }

    /// <summary>The earliest time at which a silent peer is declared dead.</summary>
    public Instant NextDeath()
    {
        var next = Instant.Never;
        foreach (var other in peers.Up)
            next = Instant.Min(next, UpUntil(peers[other]));
        return next;
    }
}
