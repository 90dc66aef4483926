using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Agent.Core;

/// <summary>A planned restart: one process of the agent hands its state to the next.</summary>
public sealed partial class ClusterNode
{
    private Instant _longLeaseUntil = Instant.Past;
    private TimeSpan _inheritedWatchdog;

    /// <summary>The lease of the previous process has not lapsed since this one took over.</summary>
    private bool _continuesLease;

    /// <summary>After <see cref="RestartPlanned"/>: the lease outlasts the handover, or no such lease was granted in time.</summary>
    public bool ReadyForRestart(Instant now) => LeaseEnd > now + (LeaseMath.ForRestart * 3 / 4) || now >= _longLeaseUntil;

    /// <summary>
    /// Null while a group is starting or stopping: ask again after the next step. After a result, this node must neither be stepped nor
    /// send again, because its successor would not know of later grants.
    /// </summary>
    public NodeHandover? HandOver()
    {
        // The next process would not know of the lost carrier.
        if (_groups.Carriers.AnyPending)
            return null;
        if (_groups.Inherited.HandOver() is not { } groups)
            return null;
        var moves = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var move in _coordinator.Moves.Entries.Where(move => move.Target >= 0))
            moves[move.Group] = _cluster.Name(move.Target);
        var grants = new SortedDictionary<string, Instant>(StringComparer.Ordinal);
        foreach (var other in _cluster.Known.Without(_cluster.Self))
            grants[_cluster.Name(other)] = _grants.ToHandOver(other);
        return new NodeHandover
        {
            LeaseEnd = _hadLease ? LeaseEnd : Instant.Past,
            LongestLeaseEnd = _peers.Sent.LongestLeaseEnd,
            HighestTerm = _views.Floor,
            Standby = _self.StandbyRequested,
            Ping = new PingScoreChanged(_self.PingScore) { QuorumGroupAnswers = _self.ReachesPing },
            Watchdog = WatchdogInForce,
            OpenGrants = grants,
            Peers = Peers(),
            Groups = groups,
            Yields = Yields,
            Moves = moves,
        };
    }

    private TimeSpan WantedLease() =>
        _step.Now < _longLeaseUntil && _cluster.Deadtime + GrantMargin < LeaseMath.ForRestart
            ? LeaseMath.ForRestart - GrantMargin
            : _cluster.Deadtime;

    private List<PeerHandover> Peers()
    {
        var buffer = new byte[HeartbeatCodec.MaxLength];
        var peers = new List<PeerHandover>();
        foreach (var other in _peers.Up)
        {
            var peer = _peers[other];
            peers.Add(new PeerHandover(_cluster.Name(other), buffer[..HeartbeatCodec.Encode(peer.Last!, Roster, buffer)], peer.ReceivedAt,
                peer.EchoedSentAt)
            {
                PathsIn = peer.Paths.Fresh(_step.Now, _cluster.Deadtime),
                PathsOut = peer.Paths.ReceivedByPeer,
            });
        }

        return peers;
    }

    private void TakeOver(NodeHandover handover)
    {
        _self.StandbyRequested |= handover.Standby;
        if (handover.Ping is { } ping)
            SetPingScore(ping);
        (LeaseEnd, _inheritedWatchdog) = (handover.LeaseEnd, handover.Watchdog);
        _hadLease = LeaseEnd > Instant.Past; // if it has ended meanwhile, the first step stops everything
        _continuesLease = LeaseEnd > _step.Now;
        if (handover.LongestLeaseEnd > _step.Now)
            _views.ResumeAbove(handover.HighestTerm);
        // The pause of a timely handover does not count against the peers.
        var excused = LeaseEnd > _step.Now ? _step.Now - (_cluster.Deadtime / 2) : Instant.Past;
        foreach (var peer in handover.Peers)
        {
            if (HeartbeatCodec.Decode(peer.Packet, Roster, out _) is not { } last)
                continue;
            _peers[last.Sender].Resume(last, peer.ReceivedAt, Instant.Max(peer.EchoedSentAt, excused));
            _peers[last.Sender].Paths.Resume(peer, last);
        }

        _peers.Sent.Inherit(handover.LongestLeaseEnd);
        foreach (var (name, until) in handover.OpenGrants)
        {
            if (Roster.IndexOf(name) is >= 0 and var other)
                _grants.Inherit(other, until);
        }

        _groups.Inherited.TakeOver(handover.Groups);
        foreach (var (group, target) in handover.Moves)
            RequestMove(group, target);
    }
}
