using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core;

/// <summary>What a packet means before anything is decided by it.</summary>
public sealed partial class ClusterNode
{
    private enum Consequence
    {
        None,

        /// <summary>The right to run may last longer.</summary>
        Lease,

        Any,
    }

    /// <summary>
    /// Most packets say again what the one before said: they renew the lease, and the rest is not looked at. That is most of a node's work.
    /// </summary>
    private Consequence Hear(PacketReceived heard)
    {
        var packet = heard.Packet;
        if (packet.Sender == _node.Self)
        {
            _counters.Count(packet.Incarnation == _node.Incarnation ? "own-packets" : "cloned-identity");
            return Consequence.None;
        }

        if (_node.Removed.Hear(packet))
            SettleNow();
        if (!_node.Nodes.Contains(packet.Sender))
        {
            _counters.Count("unknown-node");
            return Consequence.None;
        }

        var peer = _node.Peer(packet.Sender);
        // Where one vote is enough, who is not listened to would begin by itself.
        if (peer.MayRunOnAnotherKernel(packet, _node.Now) && _node.Quorum.Exclusive)
        {
            _counters.Count("other-boot");
            return Consequence.None;
        }

        var before = peer.Last;
        var hearing = peer.Hear(packet, heard.Path, _node.Now, _node.Self, _node.Incarnation, _node.Sent, _node.Deadtime);
        _counters.Count(hearing switch
        {
            Hearing.Replayed => "replayed",
            Hearing.Unproven => "unproven",
            Hearing.Copy => "copies",
            _ => "heard",
        });
        if (hearing == Hearing.Unproven)
            _node.Changed = true; // it is waiting for an echo of a live packet
        if (hearing is not (Hearing.New or Hearing.NewIncarnation))
            return hearing == Hearing.Unproven ? Consequence.Any : Consequence.None;
        for (var i = 0; i < packet.UnknownNodes.Length; i++)
            _node.Learn(packet.UnknownNodes[i]);
        _watch.Heard(packet.Sender);
        _support.Heard(packet.Sender, packet);
        _views.Heard(packet);
        if (before is null || (hearing == Hearing.NewIncarnation && _support.GrantsUnknown))
            _views.Met(packet);
        if (packet.Polls.Contains(_node.Self))
            _polls.Polled();
        // A coordinator asks anew who runs what whenever it holds another revision.
        if (packet.Sender == _views.Accepted.Id.Proposer && packet.Revision != before?.Revision)
            _node.Changed = true;
        return _waits || before is null || !_node.Up.Contains(packet.Sender) || !packet.Repeats(before) ? Consequence.Any : Consequence.Lease;
    }

    /// <summary>
    /// The loop came late: it is counted, and the silence that this node itself caused accuses nobody. A loop that is late again and again excuses no
    /// more than a deadtime of it: else it would never take anybody for dead, and nobody could take over.
    /// </summary>
    private void NoticeLateness()
    {
        var late = _node.Now - NextDeadline;
        if (late < _node.HalfKeepalive)
            return;
        _counters.Count("late-steps");
        if (_node.Now - _node.AwakeSince > _node.Deadtime + late)
            _excused = TimeSpan.Zero;
        var patience = late < _node.Deadtime - _excused ? late : _node.Deadtime - _excused;
        _excused += patience;
        _node.AwakeSince = _node.Now;
        _node.PatientUntil = _node.Now + patience;
    }
}
