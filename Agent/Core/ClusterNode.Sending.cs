using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core;

/// <summary>What a node says, and when.</summary>
public sealed partial class ClusterNode
{
    private readonly ImmutableArray<Echo>.Builder _echoes = ImmutableArray.CreateBuilder<Echo>();
    private readonly ImmutableArray<OpenGrant>.Builder _promises = ImmutableArray.CreateBuilder<OpenGrant>();

    /// <summary>With every keepalive, for polls, and the moment there is news; news beyond all measure waits for the keepalive.</summary>
    private void Send()
    {
        if (_polls.NextDeadline < _nextKeepalive)
            _polls.Plan(); // mostly the echo has come meanwhile
        if (_node.Now >= _nextKeepalive)
        {
            _news = 0;
            // From the schedule, not from now, so that lateness does not add up; after a pause from now.
            _nextKeepalive = Instant.Max(_nextKeepalive + _node.Keepalive, _node.Now + _node.HalfKeepalive);
        }
        else if (_node.Now < _polls.NextDeadline && (!_node.Changed || ++_news > MostNewsPerKeepalive))
        {
            return;
        }

        _node.Changed = false;
        var heartbeat = Compose();
        if (!_withdrawal.Silent)
            _node.Effects.Add(new SendHeartbeat(heartbeat));
        if (_departure.Done && !_toldHandover)
        {
            _toldHandover = true;
            _node.Effects.Add(new HandoverDone { NotStopped = [.. _groups.NotStopped] });
        }
    }

    private Heartbeat Compose()
    {
        // Never shorter than what may be left of an older, longer lease: whoever forgot a promise to me learns its length from this.
        var left = Instant.Max(_node.Sent.LongestLeaseEnd, LeaseEnd) - _node.Now;
        var wanted = WantedLease();
        var lease = (left > wanted ? left : wanted) + PromiseMargin;
        var sequence = _node.Sent.Add(_node.Now, wanted);
        if (_released)
            _node.Sent.Release();
        var echoes = Echoes();
        var promises = OpenGrants();
        return new Heartbeat
        {
            Sender = _node.Self,
            Incarnation = _node.Incarnation,
            Sequence = sequence,
            Revision = Revision,
            RevisionHash = RevisionHash,
            Lease = lease,
            HighestTerm = _views.Floor,
            Accepted = _views.Accepted,
            Proposed = _views.Proposed,
            Up = Withdrawn ? NodeSet.None : _node.Up,
            Partition = _connectivity.Partition,
            Standby = _node.Standby,
            FenceMe = _groups.FenceMe,
            ShutDown = _departure.Done && _groups.Running == 0, // maintenance may leave something
            // Who goes on without quorum goes on feeding it.
            Watchdog = _node.Quorum.FencingGates || WatchdogSuspended ? TimeSpan.Zero : Watchdog,
            ReachesPing = _node.ReachesPing,
            Votes = _node.Quorum.State,
            VotesClosed = _node.Quorum.Closed,
            PingScore = _node.PingScore,
            Echoes = echoes,
            OpenGrants = promises,
            LeaseReleased = _released,
            AcceptsRelease = !promises.IsEmpty,
            Groups = _groups.Words(),
            Orders = _coordinator.Orders,
            LongestGrant = _support.Longest > LeaseMath.Grant(lease) ? _support.Longest : TimeSpan.Zero,
            Replicas = _replicas.Entries,
            Moves = _coordinator.Moves.Words,
            Fenced = _fencing.Words(),
            Polls = _polls.Send(),
            Boot = _boot,
        };
    }

    private ImmutableArray<Echo> Echoes()
    {
        _echoes.Clear();
        foreach (var other in _node.Nodes.Without(_node.Self))
        {
            var peer = _node.Peer(other);
            var paths = peer.Paths.Fresh(_node.Now, _node.Deadtime);
            if (peer.Candidate is { } candidate && peer.CandidateHeardAt >= peer.ReceivedAt)
                _echoes.Add(new Echo(other, candidate.Incarnation, candidate.Sequence, Granted: false, _node.Now - peer.CandidateHeardAt, paths));
            else if (peer.Last is { } last)
                _echoes.Add(new Echo(other, last.Incarnation, last.Sequence, _support.TryGrant(other, last, peer.ReceivedAt), _node.Now - peer.ReceivedAt, paths));
            else if (peer.Remembered is { } life) // testimony alone: no packet has the sequence 0
                _echoes.Add(new Echo(other, life.Incarnation, Sequence: 0, Granted: false, TimeSpan.Zero, paths));
        }

        return _echoes.ToImmutable();
    }

    private ImmutableArray<OpenGrant> OpenGrants()
    {
        _promises.Clear();
        foreach (var other in _node.Known.Without(_node.Self) - _views.Accepted.Members)
        {
            if (_support.PromisedUntil(other) is var until && until > _node.Now)
                _promises.Add(new OpenGrant(other, until - _node.Now));
        }

        return _promises.ToImmutable();
    }
}
