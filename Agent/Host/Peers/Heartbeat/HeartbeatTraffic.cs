using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;
using Packet = ClusterPortal.Agent.Core.Model.Heartbeat;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>Heartbeats out to every path and in from those that have some, and revisions beside them. Used by the loop's thread alone.</summary>
internal sealed class HeartbeatTraffic
{
    /// <summary>Packets taken from one path before the others and the timer have their turn.</summary>
    private const int PacketsPerTurn = 64;

    /// <summary>
    /// So many pieces count as one packet: after a stall, what every peer said must be read before its silence is judged.
    /// </summary>
    private const int PiecesPerPacket = 16;

    private readonly PathSet _paths;
    private readonly PacketGate _packets;
    private readonly AgentCounters _counters;
    private readonly byte[] _receive = new byte[PacketGate.BufferLength];
    private readonly byte[] _send = new byte[PacketGate.BufferLength];
    private int _path;
    private int _taken;
    private bool _isReplying;

    public HeartbeatTraffic(string node, PathSet paths, PacketGate packets, AgentCounters counters,
        Func<bool> portalIsAway, Action<ReadOnlyMemory<byte>, string> revisionReceived)
    {
        _paths = paths;
        _packets = packets;
        _counters = counters;
        Revisions = new RevisionExchange(node, portalIsAway, SendForRevisions, revisionReceived);
    }

    public RevisionExchange Revisions { get; }

    /// <value>Takes a relayed command or reply, and returns the reply to send, if any.</value>
    public Func<RelayMessage, Instant, RelayMessage?>? Relayed { get; init; }

    /// <value>See <see cref="Core.ClusterNode.Answer"/>.</value>
    public Func<HeartbeatHead, bool, int, ExclusionNotice?>? Answer { get; init; }

    /// <value>Takes another node's answer to a heartbeat of this one.</value>
    public Action<ExclusionNotice>? Excluded { get; init; }

    public OtherClusters? OtherClusters { get; init; }

    public Drill Drill { get; set; } = Drill.None;

    /// <summary>When <see cref="Work"/> is due.</summary>
    public Instant NextDeadline => Instant.Min(_paths.NextDeadline, Revisions.NextDeadline);

    public void Work(Instant now)
    {
        _paths.Work(now);
        Revisions.Work(now);
    }

    /// <summary>The same packet on every path at once, encoded once and sealed for each.</summary>
    public void Send(Packet packet, Roster roster)
    {
        if (!_packets.HasKeys)
            return;
        _packets.Encode(packet, roster);
        _paths.Send(_packets, _send);
        _counters.Add("heartbeats-sent");
    }

    /// <summary>On every UDP path, since any of them may be broken in one direction.</summary>
    public void Send(RelayMessage message)
    {
        var body = message.ToBytes();
        for (var path = 0; path < _paths.Count && _packets.HasKeys; path++)
            SendOn(path, body);
    }

    /// <summary>After a wait: <see cref="TryReceive"/> begins with the first path again.</summary>
    public void Begin() => (_path, _taken) = (0, 0);

    /// <summary>The next packet that is a heartbeat of this cluster; what is not is counted. False: the turn is over.</summary>
    /// <param name="path">The index of the path that brought it.</param>
    public bool TryReceive(Roster roster, out Packet packet, out int path)
    {
        for (; _path < _paths.Count; _path++, _taken = 0)
        {
            // Readiness promises one datagram; a receive that finds none is dear, so more are asked for only where there are some.
            while (_taken < PacketsPerTurn * PiecesPerPacket && _paths.Ready(_path) is { } open && (_taken == 0 || open.HasMore))
            {
                _taken += PiecesPerPacket;
                var length = open.Receive(_receive);
                if (length == Reception.Gone)
                    _paths.Lost(_path, $"the line was hung up");
                if (length is Reception.Gone or Reception.Nothing)
                    break;
                _isReplying = true;
                var opened = Open(length, roster);
                _isReplying = false;
                if (opened is null)
                    continue;
                (packet, path) = (opened, _path);
                return true;
            }
        }

        (packet, path) = (null!, -1);
        return false;
    }

    private Packet? Open(int length, Roster roster)
    {
        if (length == Reception.TooLong)
            _packets.RefuseTooLong();
        else if (length == Reception.Noise)
            _counters.Add("refused-noise");
        if (length < 0)
            return null;
        var packet = _packets.Open(_receive.AsSpan(0, length), roster, out var other, _path);
        if (_packets.OpenedPiece)
        {
            _taken -= PiecesPerPacket - 1;
            (_paths.Ready(_path) as UdpPath)?.EnlargeBuffers();
        }

        var now = LeaseClock.Now;
        if (_packets.OfOtherCluster && _paths.Ready(_path) is UdpPath { Sender: { } peer })
            OtherClusters?.Heard(peer, now);
        if (_packets.Stranger is { } stranger && Answer?.Invoke(stranger.Head, stranger.KeyRetired, _path) is { } answer)
            _paths.Ready(_path)?.Answer(_send.AsSpan(0, _packets.SealForStranger(answer, _path, _send)));
        if (_packets.Stranger is { KeyRetired: false, Head: var head } && _paths.Ready(_path) is UdpPath)
            Revisions.HeardStranger(head, _path, now);
        if (ExclusionCodec.Decode(other) is { } notice)
            Excluded?.Invoke(notice);
        else if (!other.IsEmpty && !Revisions.Take(other, _path, now) && !TakeRelayed(other, now))
            _counters.Add("refused-malformed");
        if (packet is null)
            return null;
        if (Drill.Drops(roster[packet.Sender], now))
        {
            _counters.Add("drilled");
            return null;
        }

        if (_paths.Ready(_path) is UdpPath) // a serial line carries no revisions
            Revisions.Heard(roster[packet.Sender], packet.Revision, packet.RevisionHash, _path, now);
        return packet;
    }

    private bool TakeRelayed(ReadOnlySpan<byte> body, Instant now)
    {
        if (RelayMessage.Read(body) is not { } message)
            return false;
        if (Relayed?.Invoke(message, now) is not { } reply)
            return true;
        Send(reply);
        CopyToOutsider();
        return true;
    }

    private void SendForRevisions(int path, ReadOnlySpan<byte> body)
    {
        SendOn(path, body);
        if (_isReplying)
            CopyToOutsider();
    }

    /// <summary>A unicast path reaches neither a host that is about to join nor a former node, so they get their own copy.</summary>
    private void CopyToOutsider()
    {
        if (_packets.HasKeys && _paths.Ready(_path) is UdpPath { SenderIsNoPeer: true } path)
            path.Answer(_send.AsSpan(0, _packets.Seal(_path, copy: 0, _send)));
    }

    private void SendOn(int path, ReadOnlySpan<byte> body)
    {
        _packets.Encode(body);
        _paths.SendOn(path, _packets, _send);
    }
}
