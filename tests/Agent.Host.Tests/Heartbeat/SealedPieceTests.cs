using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Packet = ClusterPortal.Agent.Core.Model.Heartbeat;

namespace ClusterPortal.Agent.Host.Tests.Heartbeat;

/// <summary>Long heartbeats between agents that read pieces and agents that do not.</summary>
public sealed class SealedPieceTests
{
    private const int LongestDatagram = 1_280 - 40 - 8;

    private static readonly Guid Cluster = Guid.NewGuid();
    private static readonly string[] Peers = ["b", "c"];

    private readonly Roster _roster = new();
    private readonly AgentCounters _counters = new();
    private readonly KeyRing _keys = Samples.Keys();
    private readonly byte[] _buffer = new byte[PacketGate.BufferLength];

    public SealedPieceTests()
    {
        foreach (var name in new[] { "a", "b", "c" })
            _roster.Add(name);
    }

    private SealKey Key => new(1, Convert.FromBase64String(_keys.Keys[0].Secret));

    [Fact]
    public void The_whole_packet_goes_along_until_every_peer_is_known_to_read_pieces()
    {
        var gate = Gate();
        Assert.Equal((true, true), Forms(gate));
        Hear(gate, sender: 1, readsPieces: true);
        Assert.Equal((true, true), Forms(gate));
        Hear(gate, sender: 2, readsPieces: true);
        Assert.Equal((false, true), Forms(gate));
        Hear(gate, sender: 2, readsPieces: false);
        Assert.Equal((true, true), Forms(gate));
        Hear(gate, sender: 1, readsPieces: false);
        Assert.Equal((true, false), Forms(gate));
    }

    [Fact]
    public void A_short_heartbeat_is_never_cut()
    {
        var gate = Gate();
        gate.Encode(Packet(0, groups: 3), _roster);
        Assert.Equal((true, 0), gate.FormsFor(Peers));
    }

    [Fact]
    public void Pieces_fit_the_narrowest_path_and_a_forged_one_is_not_kept()
    {
        var (pieces, receiver) = (SealedPieces(), Gate());
        Assert.All(pieces, p => Assert.InRange(p.Length, 1, LongestDatagram));
        Assert.InRange(RevisionMessage.LongestBody + PacketSeal.Overhead, 1, LongestDatagram);
        Assert.All(pieces[1..], p => Assert.Null(receiver.Open(p, _roster, out _)));
        byte[] forged = [.. pieces[0]];
        forged[100] ^= 1;
        Assert.Null(receiver.Open(forged, _roster, out _));
        Assert.Equal(Packet(0, 64).Groups.ToList(), receiver.Open(pieces[0], _roster, out _)!.Groups.ToList());
        Assert.Equal(["refused-bad-tag"], _counters.Snapshot().Keys);
    }

    /// <summary>This is all that an agent without pieces does with a body.</summary>
    [Fact]
    public void The_heartbeat_reader_takes_a_piece_for_another_version() => Assert.All(SealedPieces(), piece =>
    {
        Assert.True(PacketSeal.Open(piece, Cluster, [Key], out var opened, out _));
        Assert.False(RevisionMessage.IsKind(opened.Body[0]));
        Assert.Null(new HeartbeatReader(_roster).Read(opened.Body, out var refusal));
        Assert.Equal(HeartbeatCodec.OtherVersion, refusal);
    });

    private static Packet Packet(int sender, int groups) => new()
    {
        Sender = sender,
        Incarnation = 7,
        Sequence = 1,
        Lease = TimeSpan.FromSeconds(2),
        Groups = [.. Enumerable.Range(0, groups).Select(i => new GroupEntry($"g{i}".PadRight(60, 'x'), GroupState.Stopped, 1, 1, 0))],
    };

    private byte[][] SealedPieces()
    {
        var gate = Gate();
        gate.Encode(Packet(0, 64), _roster);
        return [.. Enumerable.Range(0, gate.FormsFor(Peers).Pieces).Select(i => _buffer[..gate.SealPiece(0, 0, i, _buffer)])];
    }

    private (bool Whole, bool Pieces) Forms(PacketGate gate)
    {
        gate.Encode(Packet(0, 64), _roster);
        var (whole, pieces) = gate.FormsFor(Peers);
        return (whole, pieces > 0);
    }

    private void Hear(PacketGate gate, int sender, bool readsPieces)
    {
        var (peer, body) = (Gate(), new byte[HeartbeatCodec.MaxLength]);
        peer.Encode(Packet(sender, 1), _roster);
        var length = readsPieces ? peer.Seal(0, 0, _buffer)
            : PacketSeal.Seal(body.AsSpan(0, HeartbeatCodec.Encode(Packet(sender, 1), _roster, body)), Cluster, Key, 0, 0, _buffer);
        Assert.NotNull(gate.Open(_buffer.AsSpan(0, length), _roster, out _));
    }

    private PacketGate Gate()
    {
        var gate = new PacketGate(Cluster, new HybridClock(TimeProvider.System), _counters);
        gate.Use(_keys);
        return gate;
    }
}
