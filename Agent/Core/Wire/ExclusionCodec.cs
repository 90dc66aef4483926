using System.Text;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>Reads the heartbeats of nodes that are no members, and encodes the answer to them. docs/dev/wire.md has the layout.</summary>
public static class ExclusionCodec
{
    /// <summary>The first byte of a notice. That of a heartbeat is its version.</summary>
    public const byte Kind = (byte)'-';

    private const int KeyRetired = 1;
    private const int Serves = 2;
    private const int LongestNotice = 32 + (2 * HeartbeatCodec.MaxNameLength);

    /// <summary>Null: the body is no heartbeat.</summary>
    public static HeartbeatHead? ReadHead(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        reader.Expect([HeartbeatCodec.Version]);
        var nodes = reader.Below(HeartbeatCodec.MaxNodes + 1);
        var sender = reader.Name();
        for (var i = 1; i < nodes; i++)
            reader.Name();
        reader.Byte();
        var (incarnation, sequence, revision) = (reader.Fixed(), reader.Number(), (long)reader.Number(long.MaxValue));
        var hash = reader.Fixed();
        return reader.Refusal is null && nodes > 0 ? new(Encoding.UTF8.GetString(sender), incarnation, sequence, revision, hash) : null;
    }

    public static byte[] Encode(ExclusionNotice notice)
    {
        var body = new byte[LongestNotice];
        var writer = new WireWriter(body);
        writer.Byte(Kind);
        writer.Byte((byte)((notice.KeyRetired ? KeyRetired : 0) | (notice.Serves ? Serves : 0)));
        writer.Name(notice.To);
        writer.Fixed(notice.Incarnation);
        writer.Number(notice.Sequence);
        writer.Name(notice.By);
        writer.Number((ulong)notice.Revision);
        return body[..writer.Written];
    }

    /// <summary>Null: the body is no notice.</summary>
    public static ExclusionNotice? Decode(ReadOnlySpan<byte> body)
    {
        if (body is not [Kind, ..])
            return null;
        var reader = new WireReader(body[1..]);
        var flags = reader.Below((KeyRetired | Serves) + 1);
        var notice = new ExclusionNotice(
            Encoding.UTF8.GetString(reader.Name()), reader.Fixed(), reader.Number(), Encoding.UTF8.GetString(reader.Name()),
            (long)reader.Number(long.MaxValue), (flags & KeyRetired) != 0, (flags & Serves) != 0);
        return reader.Refusal is null && reader.AtEnd ? notice : null;
    }
}
