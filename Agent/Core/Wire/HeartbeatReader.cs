using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>
/// Decodes as <see cref="HeartbeatCodec.Decode"/> does, but faster. It keeps each sender's last packet, so it does not read a copy from
/// another path at all, and of an unchanged packet only the sequence, echoes and open grants. Not thread-safe.
/// </summary>
public sealed class HeartbeatReader(Roster roster)
{
    private readonly Reading?[] _last = new Reading?[Roster.Capacity];

    public Roster Roster => roster;

    /// <inheritdoc cref="HeartbeatCodec.Decode"/>
    public Heartbeat? Read(ReadOnlySpan<byte> bytes, out string? refusal)
    {
        var sender = bytes is [_, _, var length, .. var rest] && length <= rest.Length ? roster.IndexOf(rest[..length]) : -1;
        if (sender < 0 || bytes.Length > HeartbeatCodec.MaxLength)
            return HeartbeatCodec.Decode(bytes, roster, out refusal);
        refusal = null;
        var last = _last[sender] ??= new Reading();
        if (last.Packet is { UnknownNodes.IsEmpty: true } earlier) // an unknown node may be known by now
        {
            if (bytes.SequenceEqual(last.Bytes))
                return earlier;
            var quick = new HeartbeatDecoder(bytes, roster);
            if (quick.DecodeLike(earlier, last.Bytes, last.Layout) is { } repeated)
                return last.Keep(repeated, bytes, quick.Layout);
        }

        var whole = new HeartbeatDecoder(bytes, roster);
        return whole.Decode(out refusal) is { } packet ? last.Keep(packet, bytes, whole.Layout) : null;
    }

    private sealed class Reading
    {
        private byte[] _bytes = [];
        private int _length;

        public Heartbeat? Packet { get; private set; }

        public PacketLayout Layout { get; private set; }

        public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, _length);

        public Heartbeat Keep(Heartbeat packet, ReadOnlySpan<byte> bytes, in PacketLayout layout)
        {
            if (_bytes.Length < bytes.Length)
                _bytes = new byte[2 * bytes.Length];
            bytes.CopyTo(_bytes);
            (Packet, Layout, _length) = (packet, layout, bytes.Length);
            return packet;
        }
    }
}
