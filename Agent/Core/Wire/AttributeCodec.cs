using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The addition with the attributes. It spells node names out, because a table may name nodes that the roster lacks.</summary>
internal static class AttributeCodec
{
    private const int Stored = 1, Settled = 2, HasTable = 4, HasWrite = 8;
    private const int HasValue = 1, IsPrivate = 2;

    /// <summary>An addition's length has at most two bytes.</summary>
    private const int LongestAddition = 0x3FFF;

    private const int LongestWithoutTable = 1_024;

    /// <summary>An addition of its own, because an agent of 0.7.0 refuses unknown flags in the attributes.</summary>
    public static void WriteCommitDefault(ref WireWriter writer, AttributeEntry? entry)
    {
        var start = writer.Written;
        if (entry is { KnowsCommitDefault: true })
            writer.Byte(1);
        writer.Wrap(HeartbeatAdditions.CommitDefault, start);
    }

    public static AttributeEntry? ReadCommitDefault(ref WireReader reader, AttributeEntry? entry) =>
        reader.Byte() == 1 && entry is not null ? entry with { KnowsCommitDefault = true } : entry;

    public static void Write(ref WireWriter writer, AttributeEntry? entry)
    {
        if (entry is null)
            return;
        // Near several limits at once the table may not fit. Attributes are then unavailable, but heartbeats go on.
        var start = writer.Written;
        var room = Math.Min(LongestAddition, HeartbeatCodec.MaxLength - start) - LongestWithoutTable;
        var table = entry.Record.Table is { } whole && MostBytesOf(whole) <= room ? whole : null;
        writer.Byte((byte)((entry.Stored ? Stored : 0) | (entry.Settled ? Settled : 0)
            | (table is null ? 0 : HasTable) | (entry.Write?.Change is null ? 0 : HasWrite)));
        writer.Number(entry.Record.Term);
        writer.Number(entry.Record.Number);
        if (table is not null)
            WriteTable(ref writer, table);
        if (entry.Write is { Change: { } change } request)
        {
            writer.Number(request.Id);
            WriteValue(ref writer, change);
        }

        writer.Wrap(HeartbeatAdditions.Attributes, start);
    }

    public static AttributeEntry Read(ref WireReader reader)
    {
        var flags = reader.Below(2 * HasWrite);
        var record = new AttributeRecord(reader.Number(), reader.Number(), (flags & HasTable) == 0 ? null : ReadTable(ref reader));
        var write = (flags & HasWrite) == 0 ? null : new AttributeRequest(reader.Number(), ReadValue(ref reader));
        return new(record, (flags & Stored) != 0, (flags & Settled) != 0, write);
    }

    private static int MostBytesOf(AttributeTable table) =>
        table.Members.Sum(member => System.Text.Encoding.UTF8.GetByteCount(member.Node) + 35) + table.Values.Sum(value => value.Bytes + 8);

    private static void WriteTable(ref WireWriter writer, AttributeTable table)
    {
        writer.Byte((byte)table.Members.Count);
        foreach (var member in table.Members)
        {
            writer.Text(member.Node);
            writer.Number(member.Boot);
            writer.Number(member.Since);
            writer.Fixed(member.Incarnation);
            writer.Number(member.Applied);
            writer.Byte(member.Refused ? (byte)1 : (byte)0);
        }

        writer.Number((ulong)table.Values.Count);
        foreach (var value in table.Values)
            WriteValue(ref writer, value);
    }

    private static AttributeTable ReadTable(ref WireReader reader)
    {
        var (members, values) = (new List<AttributeMember>(), new List<AttributeValue>());
        for (var count = reader.Below(Roster.Capacity + 1); members.Count < count;)
        {
            members.Add(new(reader.Text(), (uint)reader.Number(uint.MaxValue),
                reader.Number(), reader.Fixed(), reader.Number(), reader.Below(2) == 1));
        }

        for (var count = (int)reader.Number(LongestAddition); values.Count < count && reader.Refusal is null;)
            values.Add(ReadValue(ref reader));
        return new(members, values);
    }

    private static void WriteValue(ref WireWriter writer, AttributeValue value)
    {
        writer.Byte((byte)value.Key.Scope);
        writer.Text(value.Key.Node);
        writer.Text(value.Key.Name);
        writer.Byte((byte)((value.Value is null ? 0 : HasValue) | (value.IsPrivate ? IsPrivate : 0)));
        if (value.Value is not null)
            writer.Text(value.Value);
    }

    private static AttributeValue ReadValue(ref WireReader reader)
    {
        var key = new AttributeKey((AttributeScope)reader.Below((int)AttributeScope.Step + 1), reader.Text(), reader.Text());
        var flags = reader.Below(2 * IsPrivate);
        return new(key, (flags & HasValue) == 0 ? null : reader.Text(), (flags & IsPrivate) != 0);
    }
}
