using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core;

/// <summary>Composes heartbeats, and decides when to send them.</summary>
public sealed partial class ClusterNode
{
    private readonly ImmutableArray<Echo>.Builder _echoes = ImmutableArray.CreateBuilder<Echo>();
    private readonly ImmutableArray<OpenGrant>.Builder _openGrants = ImmutableArray.CreateBuilder<OpenGrant>();
    private AttributeEntry? _sentAttributes;

    /// <summary>
    /// At every keepalive, for polls, and at each change. Changes beyond the limit wait for the keepalive. Attributes have a rate limit
    /// of their own, so that they cannot use up the heartbeats of a failover.
    /// </summary>
    private void Send()
    {
        if (_polls.NextDeadline < _nextKeepalive)
            _polls.Plan(); // usually the echo has arrived meanwhile
        var isKeepalive = _step.Now >= _nextKeepalive;
        if (isKeepalive)
        {
            _updates = 0;
            // From the schedule, not from now, so that lateness does not add up; after a pause from now.
            _nextKeepalive = Instant.Max(_nextKeepalive + _cluster.Keepalive, _step.Now + _cluster.HalfKeepalive);
        }
        else if (_step.Now < _polls.NextDeadline && _sentAttributes == _attributes.Entry
            && (!(_step.Changed || _promptGrants.OwesAnswer) || ++_updates > MostUpdatesPerKeepalive))
        {
            return;
        }

        if (_step.Changed)
            _polls.Changed();
        (_step.Changed, _promptGrants.OwesAnswer, _sentAttributes) = (false, false, _attributes.Entry);
        var heartbeat = Compose(isKeepalive);
        if (!_withdrawal.Silent)
            _step.Effects.Add(new SendHeartbeat(heartbeat));
        // No answer need follow this packet, and the lease of the previous one may end at the next keepalive.
        if (_hadLease && _quorum.Quorate(NodeSet.Of(_cluster.Self)))
            RenewLease();
        if (_departure.Done && !_reportedHandover)
        {
            _reportedHandover = true;
            _step.Effects.Add(new HandoverDone { NotStopped = [.. _groups.Table.NotStopped] });
        }
    }

    private Heartbeat Compose(bool isKeepalive)
    {
        // Never shorter than the rest of an older lease: a peer that has forgotten its grant learns the length from this.
        var left = Instant.Max(_peers.Sent.LongestLeaseEnd, LeaseEnd) - _step.Now;
        var wanted = WantedLease();
        var lease = (left > wanted ? left : wanted) + GrantMargin;
        var sequence = _peers.Sent.Add(_step.Now, wanted);
        if (_released)
            _peers.Sent.Release();
        var echoes = Echoes();
        var grants = OpenGrants();
        return new Heartbeat
        {
            Sender = _cluster.Self,
            Incarnation = _self.Incarnation,
            Sequence = sequence,
            Revision = Revision,
            RevisionHash = RevisionHash,
            Lease = lease - _unneededMargin,
            HighestTerm = _views.Floor,
            Accepted = _views.Accepted,
            Proposed = _views.Proposed,
            Up = Withdrawn ? NodeSet.None : _peers.Up,
            Partition = _connectivity.Partition,
            Standby = _self.Standby,
            FenceMe = _groups.Table.FenceMe,
            ShutDown = _departure.Done && _groups.Table.Running == 0, // maintenance may leave something
            // A node that runs without quorum keeps feeding its watchdog.
            Watchdog = _quorum.AlwaysNeedsFencing || WatchdogSuspended ? TimeSpan.Zero : Watchdog,
            ReachesPing = _self.ReachesPing,
            Votes = _quorum.State,
            VotesClosed = _quorum.Closed,
            PingScore = _self.PingScore,
            Echoes = echoes,
            OpenGrants = grants,
            LeaseReleased = _released,
            AcceptsRelease = !grants.IsEmpty,
            Groups = _groups.Table.Reports(),
            Orders = _coordinator.Orders,
            LongestGrant = _grants.Longest > LeaseMath.Grant(lease - _unneededMargin) ? _grants.Longest : TimeSpan.Zero,
            Replicas = _replicas.Entries,
            Attributes = _attributes.Entry,
            Moves = _coordinator.Moves.Entries,
            Fenced = _fencer.Reports(),
            FenceOrders = _fencer.Orders,
            Watchdogs = _watchdogs.Entries(_views.Accepted.Members),
            Polls = _polls.Send(isKeepalive),
            Boot = _boot,
            LongestStop = _self.LongestStop,
            Standstill = _standstills.Recent,
        };
    }

    private ImmutableArray<Echo> Echoes()
    {
        _echoes.Clear();
        foreach (var other in _cluster.Nodes.Without(_cluster.Self))
        {
            var peer = _peers[other];
            var paths = peer.Paths.Fresh(_step.Now, _cluster.Deadtime);
            if (peer.Candidate is { } candidate && peer.CandidateReceivedAt >= peer.ReceivedAt)
                _echoes.Add(new Echo(other, candidate.Incarnation, candidate.Sequence, Granted: false,
                    _step.Now - peer.CandidateReceivedAt, paths));
            else if (peer.Last is { } last)
                _echoes.Add(new Echo(other, last.Incarnation, last.Sequence, _grants.TryGrant(other, last, peer.ReceivedAt),
                    _step.Now - peer.ReceivedAt, paths));
            else if (peer.Stored is { } stored) // only evidence of its last incarnation: no packet has the sequence 0
                _echoes.Add(new Echo(other, stored.Incarnation, Sequence: 0, Granted: false, TimeSpan.Zero, paths));
        }

        return _echoes.ToImmutable();
    }

    private ImmutableArray<OpenGrant> OpenGrants()
    {
        _openGrants.Clear();
        foreach (var other in _cluster.Known.Without(_cluster.Self) - _views.Accepted.Members)
        {
            if (_grants.GrantedUntil(other) is var until && until > _step.Now)
                _openGrants.Add(new OpenGrant(other, until - _step.Now));
        }

        return _openGrants.ToImmutable();
    }
}
