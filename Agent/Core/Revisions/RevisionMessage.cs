using System.Buffers.Binary;
using System.Text;

namespace ClusterPortal.Agent.Core.Revisions;

/// <summary>
/// What members say about revisions, sealed like heartbeats and told from them by the body's first byte (docs/dev/wire.md):
/// a question for a parcel from some byte on, or a piece of it.
/// </summary>
public readonly ref struct RevisionMessage
{
    public const byte Ask = (byte)'?';
    public const byte Piece = (byte)'=';

    /// <summary>With envelope and headers below 1,280 bytes, which every IPv6 link carries whole (RFC 8200 section 5).</summary>
    public const int PieceLength = 1_100;

    public const int LongestBody = HeaderLength + PieceLength;

    private const int HeaderLength = 25; // kind, number, hash, offset, length

    public byte Kind { get; init; }

    public long Number { get; init; }

    public ulong Hash { get; init; }

    public int Offset { get; init; }

    /// <summary>The whole parcel's; zero in a question.</summary>
    public int Length { get; init; }

    /// <summary>In a question the name of the node that is asked, else the piece.</summary>
    public ReadOnlySpan<byte> Content { get; init; }

    public static bool IsKind(byte kind) => kind is Ask or Piece;

    public static RevisionMessage Question(string node, long number, ulong hash, int offset) =>
        new() { Kind = Ask, Number = number, Hash = hash, Offset = offset, Content = Encoding.UTF8.GetBytes(node) };

    /// <summary>False: it is none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> body, out RevisionMessage message)
    {
        message = default;
        if (body.Length is < HeaderLength or > LongestBody || !IsKind(body[0]))
            return false;
        message = new RevisionMessage
        {
            Kind = body[0],
            Number = BinaryPrimitives.ReadInt64BigEndian(body[1..]),
            Hash = BinaryPrimitives.ReadUInt64BigEndian(body[9..]),
            Offset = BinaryPrimitives.ReadInt32BigEndian(body[17..]),
            Length = BinaryPrimitives.ReadInt32BigEndian(body[21..]),
            Content = body[HeaderLength..],
        };
        return message is { Offset: >= 0, Length: >= 0 and <= RevisionParcel.Longest };
    }

    /// <summary>Bytes written.</summary>
    public int Write(Span<byte> body)
    {
        body[0] = Kind;
        BinaryPrimitives.WriteInt64BigEndian(body[1..], Number);
        BinaryPrimitives.WriteUInt64BigEndian(body[9..], Hash);
        BinaryPrimitives.WriteInt32BigEndian(body[17..], Offset);
        BinaryPrimitives.WriteInt32BigEndian(body[21..], Length);
        Content.CopyTo(body[HeaderLength..]);
        return HeaderLength + Content.Length;
    }
}
