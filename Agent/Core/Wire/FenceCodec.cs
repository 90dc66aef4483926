using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The addition with the nodes that are fenced, or being fenced.</summary>
internal static class FenceCodec
{
    public static void Write(ref WireWriter writer, in NodeTableWriter nodes, ImmutableArray<FenceEntry> entries)
    {
        var start = writer.Written;
        foreach (var entry in entries)
        {
            if (!nodes.Named.Contains(entry.Node))
                continue;
            writer.Byte(nodes.PlaceOf(entry.Node));
            writer.Fixed(entry.Incarnation);
            writer.Byte(entry.Off ? (byte)1 : (byte)0);
            writer.Duration(entry.Since);
        }

        writer.Wrap(HeartbeatAdditions.Fenced, start);
    }

    public static ImmutableArray<FenceEntry> Read(ref WireReader reader, ref NodeTableReader nodes, int end)
    {
        var entries = new List<FenceEntry>();
        ulong seen = 0;
        while (reader.Refusal is null && reader.Position < end)
        {
            var entry = new FenceEntry(nodes.DistinctNode(ref reader, ref seen), reader.Fixed(), reader.Below(2) == 1, reader.Duration());
            if (entry.Node >= 0)
                entries.Add(entry);
        }

        return [.. entries];
    }
}
