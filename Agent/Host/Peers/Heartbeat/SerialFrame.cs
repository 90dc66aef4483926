using System.Buffers.Binary;
using System.Numerics;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// Packets on a line that carries bytes: between flags, with flags and escapes inside escaped (RFC 1662 section 4), closed by a CRC-32C
/// (RFC 3720 appendix B.4), so that noise is told from forgery. Pure.
/// </summary>
public static class SerialFrame
{
    public const int ChecksumLength = 4;

    private const byte Flag = 0x7e;
    private const byte Escape = 0x7d;
    private const byte Flip = 0x20;

    /// <summary>The most bytes that a packet can become.</summary>
    public static int LongestOf(int packet) => (2 * (packet + ChecksumLength)) + 2;

    /// <summary>Bytes written.</summary>
    /// <param name="destination">At least <see cref="LongestOf"/> the packet's length.</param>
    public static int Write(ReadOnlySpan<byte> packet, Span<byte> destination)
    {
        Span<byte> checksum = stackalloc byte[ChecksumLength];
        BinaryPrimitives.WriteUInt32BigEndian(checksum, Checksum(packet));
        destination[0] = Flag;
        var length = 1 + Stuff(packet, destination[1..]);
        length += Stuff(checksum, destination[length..]);
        destination[length] = Flag;
        return length + 1;
    }

    public static uint Checksum(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        foreach (var one in bytes)
            crc = BitOperations.Crc32C(crc, one);
        return ~crc;
    }

    private static int Stuff(ReadOnlySpan<byte> bytes, Span<byte> destination)
    {
        var length = 0;
        foreach (var one in bytes)
        {
            if (one is Flag or Escape)
                destination[length++] = Escape;
            destination[length++] = one is Flag or Escape ? (byte)(one ^ Flip) : one;
        }

        return length;
    }

    /// <summary>Puts packets together again from bytes as they come.</summary>
    public sealed class Reader
    {
        private readonly byte[] _frame = new byte[PacketGate.BufferLength + ChecksumLength];
        private int _length;
        private bool _escaped;

        /// <summary>One more byte. A packet's length when it ends one, a word of <see cref="Reception"/> otherwise.</summary>
        public int Take(byte one, Span<byte> packet)
        {
            if (one == Flag)
                return End(packet);
            if (one == Escape)
            {
                _escaped = true;
                return Reception.Nothing;
            }

            if (_length < _frame.Length)
                _frame[_length] = _escaped ? (byte)(one ^ Flip) : one;
            _length++;
            _escaped = false;
            return Reception.Nothing;
        }

        private int End(Span<byte> packet)
        {
            var length = _length - ChecksumLength;
            var broken = _escaped;
            (_length, _escaped) = (0, false);
            if (length == -ChecksumLength)
                return broken ? Reception.Noise : Reception.Nothing; // the flag that ends one frame, and that which begins the next
            if (length >= packet.Length)
                return Reception.TooLong;
            if (length < 0 || broken || BinaryPrimitives.ReadUInt32BigEndian(_frame.AsSpan(length)) != Checksum(_frame.AsSpan(0, length)))
                return Reception.Noise;
            _frame.AsSpan(0, length).CopyTo(packet);
            return length;
        }
    }
}
