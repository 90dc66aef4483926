using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core;

/// <summary>Checks and records a received packet, before anything is decided.</summary>
public sealed partial class ClusterNode
{
    private enum Consequence
    {
        None,

        /// <summary>The lease may have been extended.</summary>
        Lease,

        Any,
    }

    /// <summary>
    /// The driver may drop this peer's heartbeats for a moment: it is down, no lease depends on it, and it cannot run anything alone.
    /// Not once another member hears it, because the next view could then leave this node out.
    /// </summary>
    public bool CanWaitFor(int peer)
    {
        foreach (var other in _peers.Up)
        {
            if (other == peer || (_hadLease && _peers[other].Last!.Up.Contains(peer)))
                return false;
        }

        return _quorum.Exclusive && (!_hadLease || _quorum.Quorate(_peers.Up.With(_cluster.Self)));
    }

    private Consequence Accept(NodeInput input) => input switch
    {
        PacketReceived received => Receive(received),
        InputBatch batch => AcceptAll(batch),
        Tick when !_waits => Consequence.Lease,
        _ => Consequence.Any,
    };

    private Consequence AcceptAll(InputBatch batch)
    {
        var widest = Consequence.None;
        foreach (var input in batch.Inputs)
        {
            var follows = Accept(input);
            if (follows > widest)
                widest = follows;
        }

        return widest;
    }

    /// <summary>Most packets repeat the previous one. They only renew the lease, which saves most of a node's work.</summary>
    private Consequence Receive(PacketReceived received)
    {
        var packet = received.Packet;
        if (packet.Sender == _cluster.Self)
        {
            _counters.Count(packet.Incarnation == _self.Incarnation ? "own-packets" : "cloned-identity");
            return Consequence.None;
        }

        if (_removed.Receive(packet))
            EvaluateNow();
        if (!Counts(packet))
        {
            _counters.Count("unknown-node");
            return Consequence.None;
        }

        var peer = _peers[packet.Sender];
        // Where one vote is enough, an ignored node would start groups on its own.
        if (peer.MayRunOnAnotherKernel(packet, _step.Now) && _quorum.Exclusive)
        {
            _counters.Count("other-boot");
            return Consequence.None;
        }

        var before = peer.Last;
        var receipt = peer.Receive(packet, received.Path, _step.Now, _cluster.Self, _self.Incarnation, _peers.Sent, _cluster.Deadtime);
        _counters.Count(receipt switch
        {
            Receipt.Replayed => "replayed",
            Receipt.Unproven => "unproven",
            Receipt.Copy => "copies",
            _ => "heard",
        });
        if (receipt == Receipt.Unproven)
            _step.Changed = true; // the sender needs an echo to prove that it is live
        if (receipt is not (Receipt.New or Receipt.NewIncarnation))
            return receipt == Receipt.Unproven ? Consequence.Any : Consequence.None;
        for (var i = 0; i < packet.UnknownNodes.Length; i++)
            _cluster.Learn(packet.UnknownNodes[i]);
        _watch.Received(packet.Sender);
        _grants.Received(packet.Sender, packet);
        _views.Received(packet);
        _promptGrants.Received(packet.Sender);
        if (before is null || (receipt == Receipt.NewIncarnation && _grants.GrantsUnknown))
            _views.RefuseTermsOf(packet);
        if (packet.Polls.Contains(_cluster.Self))
            _polls.Polled();
        // With each revision, the coordinator needs new reports.
        if (packet.Sender == _views.Accepted.Id.Proposer && packet.Revision != before?.Revision)
            _step.Changed = true;
        return _waits || before is null || !_peers.Up.Contains(packet.Sender) || !packet.Repeats(before) || _watchdogs.Awaits(packet.Sender)
            ? Consequence.Any
            : Consequence.Lease;
    }

    /// <summary>
    /// A late loop does not count its delay against the peers. The allowance is one deadtime in total: otherwise a node that is always
    /// late would never declare a peer dead, and would block every takeover.
    /// </summary>
    private void NoticeLateness()
    {
        var late = _step.Now - NextDeadline;
        _standstills.Notice(late);
        if (late < _cluster.HalfKeepalive)
            return;
        _counters.Count("late-steps");
        if (_step.Now - _peers.AwakeSince > _cluster.Deadtime + late)
            _graceUsed = TimeSpan.Zero;
        var grace = late < _cluster.Deadtime - _graceUsed ? late : _cluster.Deadtime - _graceUsed;
        _graceUsed += grace;
        _peers.AwakeSince = _step.Now;
        _peers.GraceUntil = _step.Now + grace;
    }
}
