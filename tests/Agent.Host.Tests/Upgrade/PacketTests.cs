using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Peers.Revisions;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>Today's agent reads what the previous release sent, and sends the same bytes for it.</summary>
public sealed class PacketTests
{
    private static readonly Release Recorded = Release.Previous;

    private readonly KeyRing _ring = JsonSerializer.Deserialize(Recorded.Text("keys.json"), ContractJson.Default.KeyRing)!;

    private PacketGate Gate
    {
        get
        {
            var gate = new PacketGate(Recorded.Cluster, new HybridClock(TimeProvider.System), new AgentCounters());
            gate.Use(_ring);
            return gate;
        }
    }

    [Fact]
    public void Heartbeats_authenticate_decode_whole_and_encode_to_the_same_bytes()
    {
        var roster = PacketText.Nodes();
        var body = new byte[HeartbeatCodec.MaxLength];
        var heartbeats = Packets().Where(p => p.Reading is not null).ToList();
        Assert.NotEmpty(heartbeats);
        foreach (var (datagram, reading) in heartbeats)
        {
            var packet = Gate.Open(datagram, roster, out _);
            Assert.NotNull(packet);
            Assert.Equal(reading, PacketText.Of(packet));
            Assert.Equal(datagram, SealLike(datagram, body.AsSpan(0, HeartbeatCodec.Encode(packet, roster, body))));
        }
    }

    [Fact]
    public void A_revision_that_one_node_passed_to_another_opens()
    {
        var (questions, pieces) = (0, new SortedDictionary<int, byte[]>());
        var body = new byte[RevisionMessage.LongestBody];
        foreach (var (datagram, _) in Packets().Where(p => RevisionMessage.IsKind(p.Datagram[PacketSeal.HeaderLength])))
        {
            Gate.Open(datagram, PacketText.Nodes(), out var other);
            Assert.True(RevisionMessage.TryRead(other, out var message));
            Assert.Equal(datagram, SealLike(datagram, body.AsSpan(0, message.Write(body))));
            if (message.Kind == RevisionMessage.Ask)
                questions++;
            else if (message.Number == Recorded.Revision.Number)
                pieces[message.Offset] = message.Content.ToArray();
        }

        Assert.NotEqual(0, questions);
        Assert.Equal(Recorded.Revision, ParcelPacking.Unpack([.. pieces.Values.SelectMany(piece => piece)], _ring));
    }

    [Fact]
    public void A_serial_frame_holds_a_heartbeat_and_is_written_the_same_way()
    {
        var frame = Convert.FromHexString(Recorded.Text("serial.hex").Trim());
        var (reader, datagram, length) = (new SerialFrame.Reader(), new byte[PacketGate.BufferLength], 0);
        foreach (var one in frame)
            length = reader.Take(one, datagram);

        Assert.NotNull(Gate.Open(datagram.AsSpan(0, length), PacketText.Nodes(), out _));
        var written = new byte[SerialFrame.LongestOf(length)];
        Assert.Equal(frame, written.AsSpan(0, SerialFrame.Write(datagram.AsSpan(0, length), written)).ToArray());
    }

    [Fact]
    public void The_pieces_of_a_long_heartbeat_are_joined()
    {
        var (gate, roster) = (Gate, PacketText.Nodes());
        var joined = OfKind(HeartbeatPiece.Kind).ConvertAll(piece => gate.Open(piece, roster, out _));
        Assert.True(Assert.Single(joined, packet => packet is not null)!.Groups.Length > 20);
    }

    [Fact]
    public void A_relayed_command_opens() => Assert.Equal("observations",
        RelayAnswer.Seal.Unpack(Relayed().Request.Content.ToArray(), RelayJson.Default.AgentCommand, _ring)!.Verb);

    [Fact]
    public void The_answer_to_a_relayed_command_opens()
    {
        var (request, answer) = Relayed();
        Assert.Equal(request.Node, RelayAnswer.Seal.Unpack(answer, RelayJson.Default.RelayAnswer, _ring)!.Report!.Node);
    }

    private static IEnumerable<(byte[] Datagram, string? Reading)> Packets() => File.ReadLines(Recorded.PathOf("packets.jsonl"))
        .Select(line => JsonNode.Parse(line)!)
        .Select(packet => (Convert.FromHexString((string)packet["datagram"]!), (string?)packet["reading"]));

    /// <summary>Seals a body with the key, path and clock of a recorded datagram.</summary>
    private byte[] SealLike(byte[] datagram, ReadOnlySpan<byte> body)
    {
        var keys = _ring.Keys.Select(k => new SealKey(k.Id, Convert.FromBase64String(k.Secret))).ToArray();
        Assert.True(PacketSeal.Open(datagram, Recorded.Cluster, keys, out var opened, out var refusal), refusal);
        var (id, again) = (opened.KeyId, new byte[body.Length + PacketSeal.Overhead]);
        var path = (byte)(opened.Path | (opened.ReadsPieces ? PacketSeal.ReadsPieces : 0));
        PacketSeal.Seal(body, Recorded.Cluster, keys.Single(k => k.Id == id), path, opened.Order, again);
        return again;
    }

    private static List<byte[]> OfKind(byte kind) =>
        [.. Packets().Select(p => p.Datagram).Where(d => d[PacketSeal.HeaderLength] == kind)];

    private (RelayMessage Request, byte[] Answer) Relayed()
    {
        List<RelayMessage> messages = [];
        foreach (var datagram in OfKind(RelayMessage.Kind))
        {
            Gate.Open(datagram, PacketText.Nodes(), out var body);
            messages.Add(RelayMessage.Read(body)!);
            Assert.Equal(datagram, SealLike(datagram, messages[^1].ToBytes()));
        }

        var request = messages.Last(m => m.Node.Length > 0 && !m.Content.IsEmpty);
        var pieces = messages.Where(m => m.Id == request.Id && m.Node.Length == 0).OrderBy(m => m.Offset);
        return (request, [.. pieces.SelectMany(m => m.Content.ToArray())]);
    }
}
