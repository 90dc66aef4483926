using System.Collections.Immutable;
using System.Text;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The addition with the replica records. It has its own table of nodes: a record may name one that was never received.</summary>
internal static class ReplicaCodec
{
    public static void Write(ref WireWriter writer, ImmutableArray<ReplicaEntry> entries)
    {
        if (entries.Length == 0)
            return;
        var (start, names) = (writer.Written, NamesIn(entries));
        writer.Byte((byte)names.Count);
        foreach (var name in names)
            writer.Name(name);
        foreach (var (record, stored) in entries)
        {
            writer.Name(record.Disk);
            writer.Number(record.Term);
            if (record.Term == 0)
                continue;
            writer.Number(record.Number);
            writer.Byte((byte)names.IndexOf(record.Writer));
            writer.Mask(Places(record.Current, names), names.Count);
            writer.Byte(stored ? (byte)1 : (byte)0);
        }

        writer.Wrap(HeartbeatAdditions.Replicas, start);
    }

    public static ImmutableArray<ReplicaEntry> Read(ref WireReader reader, int end)
    {
        var names = new List<string>();
        for (var count = reader.Below(Roster.Capacity + 1); names.Count < count;)
            names.Add(Encoding.UTF8.GetString(reader.Name()));
        var entries = ImmutableArray.CreateBuilder<ReplicaEntry>();
        for (var last = ""; reader.Refusal is null && reader.Position < end;)
        {
            var disk = Encoding.UTF8.GetString(reader.Name());
            if (string.CompareOrdinal(disk, last) <= 0 || entries.Count == ReplicaEntry.Most)
                reader.Refuse(HeartbeatCodec.Malformed);
            entries.Add(Entry(ref reader, last = disk, names));
        }

        if (entries.Count == 0 || !names.SequenceEqual(NamesIn(entries), StringComparer.Ordinal))
            reader.Refuse(HeartbeatCodec.Malformed);
        return entries.ToImmutable();
    }

    private static ReplicaEntry Entry(ref WireReader reader, string disk, List<string> names)
    {
        var term = reader.Number();
        if (term == 0)
            return new ReplicaEntry(ReplicaRecord.None(disk), Stored: true);
        var (number, writer, current) = (reader.Number(), reader.Below(names.Count), reader.Mask(names.Count));
        var record = new ReplicaRecord(
            disk, term, number, names.ElementAtOrDefault(writer) ?? "", [.. names.Where((_, place) => ((current >> place) & 1) != 0)]);
        return new ReplicaEntry(record, Stored: reader.Below(2) == 1);
    }

    private static ulong Places(IReadOnlyList<string> nodes, List<string> names) =>
        nodes.Aggregate(0UL, (bits, name) => bits | (1UL << names.IndexOf(name)));

    private static List<string> NamesIn(IEnumerable<ReplicaEntry> entries) =>
    [
        .. entries.Where(entry => entry.Record.Term > 0).SelectMany(entry => entry.Record.Current.Append(entry.Record.Writer))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal),
    ];
}
