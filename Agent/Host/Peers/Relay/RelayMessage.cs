using System.Buffers.Binary;
using System.Text;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>An operator's command on its way to another member, or the reply (docs/dev/wire.md).</summary>
/// <param name="Id">Chosen at random by the node that asks.</param>
/// <param name="Ticket">Chosen at random by the node that is asked; 0 in the first request.</param>
/// <param name="Node">In a request, the node that is asked; empty in a reply.</param>
internal sealed record RelayMessage(ulong Id, ulong Ticket, string Node)
{
    public const byte Kind = (byte)'!';

    /// <summary>With header and envelope below 1,280 bytes, which every IPv6 link carries whole (RFC 8200 section 5).</summary>
    public const int PieceLength = 1_100;

    public const int LongestAnswer = 1024 * 1024;

    private const int HeaderLength = 26; // kind, id, ticket, offset, length, length of the name

    /// <value>In the answer, or in a long command.</value>
    public int Offset { get; init; }

    /// <value>Of the whole answer; 0: it is not ready. In a request: of a command that comes in pieces.</value>
    public int Length { get; init; }

    /// <value>The command, or a piece of the answer.</value>
    public ReadOnlyMemory<byte> Content { get; init; }

    /// <summary>Null when it is malformed.</summary>
    public static RelayMessage? Read(ReadOnlySpan<byte> body)
    {
        if (body.Length < HeaderLength || body[0] != Kind || body.Length - HeaderLength - body[25] is < 0 or > PieceLength)
            return null;
        var (id, ticket) = (BinaryPrimitives.ReadUInt64BigEndian(body[1..]), BinaryPrimitives.ReadUInt64BigEndian(body[9..]));
        var message = new RelayMessage(id, ticket, Encoding.UTF8.GetString(body.Slice(HeaderLength, body[25])))
        {
            Offset = BinaryPrimitives.ReadInt32BigEndian(body[17..]),
            Length = BinaryPrimitives.ReadInt32BigEndian(body[21..]),
            Content = body[(HeaderLength + body[25])..].ToArray(),
        };
        return message is { Offset: >= 0, Length: >= 0 and <= LongestAnswer } ? message : null;
    }

    public byte[] ToBytes()
    {
        var name = Encoding.UTF8.GetBytes(Node);
        byte[] body = [Kind, .. new byte[HeaderLength - 2], (byte)name.Length, .. name, .. Content.Span];
        BinaryPrimitives.WriteUInt64BigEndian(body.AsSpan(1), Id);
        BinaryPrimitives.WriteUInt64BigEndian(body.AsSpan(9), Ticket);
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(17), Offset);
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(21), Length);
        return body;
    }

    /// <summary>For an id or a ticket; never 0.</summary>
    public static ulong Random() => BitConverter.ToUInt64(System.Security.Cryptography.RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;
}
