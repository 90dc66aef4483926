using System.Buffers.Binary;
using System.Security.Cryptography;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// A part of a heartbeat that is too long for a narrow path (docs/dev/wire.md). IP fragments will not do: they are as long as the sender's
/// MTU, and a switch with a smaller one drops them without telling anybody.
/// </summary>
internal readonly ref struct HeartbeatPiece
{
    public const byte Kind = (byte)'#';

    /// <summary>With its header and the envelope 1,186 bytes, so that UDP over IPv6 stays below 1,280 (RFC 8200 section 5).</summary>
    public const int ContentLength = 1_100;

    /// <summary>A heartbeat no longer than this is sent whole.</summary>
    public const int LongestBody = HeaderLength + ContentLength;

    private const int HeaderLength = 20; // kind, digest, length, index

    /// <value>Of the whole heartbeat, so pieces of different heartbeats never meet, whoever sent them and when.</value>
    public UInt128 Digest { get; init; }

    /// <value>Of the whole heartbeat.</value>
    public int Length { get; init; }

    public int Index { get; init; }

    public ReadOnlySpan<byte> Content { get; init; }

    public static int CountFor(int length) => (length + ContentLength - 1) / ContentLength;

    public static UInt128 DigestOf(ReadOnlySpan<byte> heartbeat)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(heartbeat, hash);
        return BinaryPrimitives.ReadUInt128BigEndian(hash);
    }

    /// <summary>Bytes written.</summary>
    public static int Write(ReadOnlySpan<byte> heartbeat, UInt128 digest, int index, Span<byte> body)
    {
        var content = heartbeat[(index * ContentLength)..Math.Min((index + 1) * ContentLength, heartbeat.Length)];
        body[0] = Kind;
        BinaryPrimitives.WriteUInt128BigEndian(body[1..], digest);
        BinaryPrimitives.WriteUInt16BigEndian(body[17..], checked((ushort)heartbeat.Length));
        body[19] = (byte)index;
        content.CopyTo(body[HeaderLength..]);
        return HeaderLength + content.Length;
    }

    /// <summary>False unless the content is exactly what its index and the length call for.</summary>
    public static bool TryRead(ReadOnlySpan<byte> body, out HeartbeatPiece piece)
    {
        piece = default;
        if (body.Length <= HeaderLength || body[0] != Kind)
            return false;
        piece = new HeartbeatPiece
        {
            Digest = BinaryPrimitives.ReadUInt128BigEndian(body[1..]),
            Length = BinaryPrimitives.ReadUInt16BigEndian(body[17..]),
            Index = body[19],
            Content = body[HeaderLength..],
        };
        return piece.Content.Length == Math.Min(ContentLength, piece.Length - (piece.Index * ContentLength));
    }
}
