using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Agent.Core;

/// <summary>One process of an agent takes the place of another.</summary>
public sealed partial class ClusterNode
{
    private Instant _longLeaseUntil = Instant.Past;

    /// <summary>After <see cref="RestartPlanned"/>: the lease outlasts the silence of a handover, or nobody has given one that does.</summary>
    public bool ReadyForRestart(Instant now) => LeaseEnd > now + (LeaseMath.ForRestart * 3 / 4) || now >= _longLeaseUntil;

    /// <summary>
    /// Null while a group is being started or stopped: ask again after the next step. After an answer this node may neither be stepped nor heard
    /// again: what it says would break the promises of the next.
    /// </summary>
    public NodeHandover? HandOver()
    {
        if (_groups.HandOver() is not { } groups)
            return null;
        var wishes = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var move in _coordinator.Moves.Words.Where(move => move.Target >= 0))
            wishes[move.Group] = _node.Name(move.Target);
        var promises = new SortedDictionary<string, Instant>(StringComparer.Ordinal);
        foreach (var other in _node.Known.Without(_node.Self))
            promises[_node.Name(other)] = _support.PromisedUntil(other);
        return new NodeHandover
        {
            LeaseEnd = _hadLease ? LeaseEnd : Instant.Past,
            LongestLeaseEnd = _node.Sent.LongestLeaseEnd,
            HighestTerm = _views.Floor,
            Standby = _node.Standby,
            Ping = new PingScoreChanged(_node.PingScore) { QuorumGroupAnswers = _node.ReachesPing },
            OpenGrants = promises,
            Peers = Peers(),
            Groups = groups,
            Moves = wishes,
        };
    }

    private TimeSpan WantedLease() =>
        _node.Now < _longLeaseUntil && _node.Deadtime + PromiseMargin < LeaseMath.ForRestart ? LeaseMath.ForRestart - PromiseMargin : _node.Deadtime;

    private List<PeerHandover> Peers()
    {
        var buffer = new byte[HeartbeatCodec.MaxLength];
        var peers = new List<PeerHandover>();
        foreach (var other in _node.Up)
        {
            var peer = _node.Peer(other);
            peers.Add(new PeerHandover(_node.Name(other), buffer[..HeartbeatCodec.Encode(peer.Last!, Roster, buffer)], peer.ReceivedAt, peer.EchoedSentAt));
        }

        return peers;
    }

    private void TakeOver(NodeHandover handover)
    {
        _node.Standby |= handover.Standby;
        if (handover.Ping is { } ping)
            SetPingScore(ping);
        LeaseEnd = handover.LeaseEnd;
        _hadLease = LeaseEnd > Instant.Past; // one that has ended meanwhile ends with the first step, and all that runs
        if (handover.LongestLeaseEnd > _node.Now)
            _views.GoOnAbove(handover.HighestTerm);
        // The silence of a handover in time accuses nobody.
        var excused = LeaseEnd > _node.Now ? _node.Now - (_node.Deadtime / 2) : Instant.Past;
        foreach (var peer in handover.Peers)
        {
            if (HeartbeatCodec.Decode(peer.Packet, Roster, out _) is { } last)
                _node.Peer(last.Sender).Resume(last, peer.ReceivedAt, Instant.Max(peer.EchoedSentAt, excused));
        }

        _node.Sent.Outlasts(handover.LongestLeaseEnd);
        foreach (var (name, until) in handover.OpenGrants)
        {
            if (Roster.IndexOf(name) is >= 0 and var other)
                _support.Keep(other, until);
        }

        _groups.TakeOver(handover.Groups);
        foreach (var (group, target) in handover.Moves)
            _coordinator.Moves.Ask(group, Roster.IndexOf(target));
    }
}
