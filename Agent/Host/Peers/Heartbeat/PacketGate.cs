using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Packet = ClusterPortal.Agent.Core.Model.Heartbeat;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// Seals what is sent and opens what was received. What is forged, cut, too long, of another cluster, of an unknown key or
/// node is counted under <c>refused-</c> and its word, and goes no further; what is repeated the core counts. Used by the loop's thread alone.
/// </summary>
public sealed class PacketGate(Guid cluster, HybridClock clock, AgentCounters counters)
{
    // Made once: no string is built for a packet, and no sender chooses a counter's name.
    private static readonly Dictionary<string, string> CounterNames = new(StringComparer.Ordinal)
    {
        [PacketSeal.Truncated] = "refused-truncated",
        [PacketSeal.Oversized] = "refused-oversized",
        [PacketSeal.OtherVersion] = "refused-version",
        [PacketSeal.OtherCluster] = "refused-other-cluster",
        [PacketSeal.UnknownKey] = "refused-unknown-key",
        [PacketSeal.BadTag] = "refused-bad-tag",
        [HeartbeatCodec.Malformed] = "refused-malformed",
        [HeartbeatCodec.UnknownSender] = "refused-unknown-sender",
    };

    private readonly byte[] _body = new byte[HeartbeatCodec.MaxLength];
    private readonly KeyChoice _choice = new();
    private readonly List<int> _sealWith = [];
    private readonly byte[] _piece = new byte[HeartbeatPiece.LongestBody];
    private readonly PieceAssembler _assembler = new();
    private readonly Dictionary<string, bool> _readsPieces = new(StringComparer.Ordinal);
    private byte[]? _assembled;
    private UInt128? _digest;
    private HeartbeatReader? _reader;
    private SealKey[] _keys = [];
    private SealKey[] _retired = [];
    private SealKey _strangersKey;
    private int _sendWith = -1;
    private int _bodyLength;
    private long _order;

    /// <summary>For the longest datagram and one byte more, by which a longer one is known.</summary>
    public static int BufferLength => PacketSeal.MaxLength + 1;

    /// <summary>Without keys nothing is sent and nothing believed.</summary>
    public bool HasKeys => _sendWith >= 0;

    /// <summary>Takes a ring into use. Keys whose secret is not at least 32 bytes of base64 are left out.</summary>
    /// <param name="retired">A packet under one of these is refused like any unknown key's, but sets <see cref="Stranger"/>.</param>
    public void Use(KeyRing ring, IReadOnlyList<HeartbeatKey>? retired = null)
    {
        (_keys, _retired) = (Usable(ring.Keys), Usable(retired ?? []));
        _sendWith = Array.FindIndex(_keys, k => k.Id == ring.SendWith);
    }

    /// <value>Whether the core counts a heartbeat from a node of its roster.</value>
    public Func<Packet, bool> Counts { get; set; } = _ => true;

    /// <value>The datagram that was opened last was an authentic heartbeat from outside the topology, or under a retired key.</value>
    public (HeartbeatHead Head, bool KeyRetired)? Stranger { get; private set; }

    /// <summary>With the key that <see cref="Stranger"/> used. Returns the packet's length.</summary>
    public int SealForStranger(ExclusionNotice notice, int path, byte[] destination) =>
        PacketSeal.Seal(ExclusionCodec.Encode(notice), cluster, _strangersKey, (byte)path, clock.Current, destination);

    /// <summary>How many times each packet is sealed and sent: more than once only while a key is rotated.</summary>
    public int Copies => _sealWith.Count;

    /// <summary>Encodes once; <see cref="Seal(int, int, byte[])"/> then makes the copies for each path.</summary>
    public void Encode(Packet packet, Roster roster)
    {
        _bodyLength = HeartbeatCodec.Encode(packet, roster, _body);
        Prepare();
    }

    /// <summary>The same for a body that is no heartbeat.</summary>
    public void Encode(ReadOnlySpan<byte> body)
    {
        body.CopyTo(_body);
        _bodyLength = body.Length;
        Prepare();
    }

    /// <summary>The sealed packet's length.</summary>
    /// <param name="copy">Below <see cref="Copies"/>.</param>
    public int Seal(int path, int copy, byte[] destination) => Seal(_body.AsSpan(0, _bodyLength), path, copy, destination);

    /// <summary>How the encoded heartbeat goes over UDP. A long one goes both ways unless all peers are known to be alike.</summary>
    public (bool Whole, int Pieces) FormsFor(IReadOnlyList<string> peers)
    {
        if (_bodyLength <= HeartbeatPiece.LongestBody)
            return (true, 0);
        var (whole, pieces) = (false, false);
        foreach (var peer in peers)
        {
            var heard = _readsPieces.TryGetValue(peer, out var reads);
            whole |= !reads;
            pieces |= reads || !heard;
        }

        return (whole, pieces ? HeartbeatPiece.CountFor(_bodyLength) : 0);
    }

    /// <summary>As <see cref="Seal(int, int, byte[])"/>, for one of the pieces that <see cref="FormsFor"/> counts.</summary>
    public int SealPiece(int path, int copy, int piece, byte[] destination)
    {
        var body = _body.AsSpan(0, _bodyLength);
        _digest ??= HeartbeatPiece.DigestOf(body);
        return Seal(_piece.AsSpan(0, HeartbeatPiece.Write(body, _digest.Value, piece, _piece)), path, copy, destination);
    }

    /// <value>The datagram that was opened last was an authentic piece.</value>
    public bool OpenedPiece { get; private set; }

    /// <value>The datagram that was opened last names another cluster.</value>
    public bool OfOtherCluster { get; private set; }

    /// <summary>Null when it is refused, and counted, or no heartbeat, or a piece of one that is not complete yet.</summary>
    /// <param name="other">The body, when it is one that members exchange beside heartbeats.</param>
    /// <param name="path">The index of the path that brought it.</param>
    public Packet? Open(ReadOnlySpan<byte> datagram, Roster roster, out ReadOnlySpan<byte> other, int path = 0)
    {
        other = default;
        (OpenedPiece, OfOtherCluster, Stranger) = (false, false, null);
        if (!PacketSeal.Open(datagram, cluster, _keys, out var opened, out var refusal))
        {
            OfOtherCluster = refusal == PacketSeal.OtherCluster;
            TryRetiredKeys(datagram);
            return Refuse(refusal);
        }

        var body = opened.Body;
        if (body.Length > 0 && (RevisionMessage.IsKind(body[0]) || body[0] is RelayMessage.Kind or ExclusionCodec.Kind))
        {
            other = body;
            return null;
        }

        if (body is [HeartbeatPiece.Kind, ..] && (body = Assemble(body, path)).IsEmpty)
            return null;
        if (_reader?.Roster != roster)
            _reader = new HeartbeatReader(roster);
        var packet = _reader.Read(body, out refusal);
        if (packet is null ? refusal == HeartbeatCodec.UnknownSender : !Counts(packet))
            NoteStranger(body, KeyOf(opened.KeyId), keyRetired: false);
        if (packet is null)
            return Refuse(refusal);
        _readsPieces[roster[packet.Sender]] = opened.ReadsPieces;
        clock.Heard(opened.Order);
        _choice.Received(packet.Sender, opened.KeyId, LeaseClock.Now);
        return packet;
    }

    public void RefuseTooLong() => Refuse(PacketSeal.Oversized);

    private static SealKey[] Usable(IReadOnlyList<HeartbeatKey> keys)
    {
        var usable = new List<SealKey>();
        foreach (var key in keys)
        {
            var secret = new byte[256];
            if (Convert.TryFromBase64String(key.Secret, secret, out var length) && length >= PacketSeal.MinSecretLength)
                usable.Add(new SealKey(key.Id, secret.AsMemory(0, length)));
        }

        return [.. usable];
    }

    private SealKey KeyOf(uint id) => Array.Find(_keys, key => key.Id == id);

    /// <summary>One by one, because key numbers are reused. A node that hears no peer sends its heartbeats whole too.</summary>
    private void TryRetiredKeys(ReadOnlySpan<byte> datagram)
    {
        for (var i = 0; i < _retired.Length && Stranger is null; i++)
        {
            if (PacketSeal.Open(datagram, cluster, _retired.AsSpan(i, 1), out var opened, out _))
                NoteStranger(opened.Body, _retired[i], keyRetired: true);
        }
    }

    private void NoteStranger(ReadOnlySpan<byte> body, SealKey key, bool keyRetired)
    {
        if (ExclusionCodec.ReadHead(body) is { } head)
            (Stranger, _strangersKey) = ((head, keyRetired), key);
    }

    private int Seal(ReadOnlySpan<byte> body, int path, int copy, byte[] destination) =>
        PacketSeal.Seal(body, cluster, _keys[_sealWith[copy]], (byte)(path | PacketSeal.ReadsPieces), _order, destination);

    /// <summary>The heartbeat that the piece completes; else empty.</summary>
    private ReadOnlySpan<byte> Assemble(ReadOnlySpan<byte> body, int path)
    {
        if (!HeartbeatPiece.TryRead(body, out var piece) || piece.Length > HeartbeatCodec.MaxLength)
        {
            Refuse(HeartbeatCodec.Malformed);
            return default;
        }

        OpenedPiece = true;
        _assembled ??= new byte[HeartbeatCodec.MaxLength];
        var abandoned = _assembler.Abandoned;
        var length = _assembler.Take(piece, path, LeaseClock.Now, _assembled);
        if (_assembler.Abandoned > abandoned)
            counters.Add("heartbeats-incomplete", _assembler.Abandoned - abandoned);
        return _assembled.AsSpan(0, length);
    }

    private void Prepare()
    {
        _digest = null;
        _order = clock.Current;
        _choice.Choose(_keys, _sendWith, LeaseClock.Now, _sealWith);
    }

    private Packet? Refuse(string? word)
    {
        counters.Add(word is not null && CounterNames.TryGetValue(word, out var name) ? name : "refused-other");
        return null;
    }
}
