using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The addition with the data that the records of <see cref="ReplicaCodec"/> name.</summary>
internal static class ReplicaDataCodec
{
    private const int Lost = 1;
    private const int Provisional = 2;

    public static void Write(ref WireWriter writer, ImmutableArray<ReplicaEntry> entries)
    {
        var start = writer.Written;
        for (var position = 0; position < entries.Length; position++)
        {
            if (entries[position].Record is not { Term: > 0, Data: { } data })
                continue;
            writer.Byte((byte)position);
            writer.Byte((byte)((data.Lost ? Lost : 0) | (data.Provisional ? Provisional : 0)));
            writer.Number((ulong)data.Since);
            writer.Byte((byte)data.Generations.Count);
            foreach (var generation in data.Generations)
                writer.Fixed(generation);
        }

        writer.Wrap(HeartbeatAdditions.ReplicaData, start);
    }

    public static ImmutableArray<ReplicaEntry> Read(ref WireReader reader, ImmutableArray<ReplicaEntry> entries, int end)
    {
        var filled = entries.ToBuilder();
        var last = -1;
        do
        {
            int position = reader.Byte();
            if (position <= last || position >= entries.Length || entries[position].Record.Term == 0)
            {
                reader.Refuse(HeartbeatCodec.Malformed);
                break;
            }

            var (flags, since) = (reader.Below((Lost | Provisional) + 1), (long)reader.Number(ReplicaData.LatestTime));
            var generations = new ulong[reader.Below(ReplicaData.MostVolumes + 1)];
            for (var volume = 0; volume < generations.Length; volume++)
                generations[volume] = reader.Fixed();
            var entry = entries[last = position];
            var data = new ReplicaData(generations, since, (flags & Lost) != 0) { Provisional = (flags & Provisional) != 0 };
            filled[position] = entry with { Record = entry.Record with { Data = data } };
        }
        while (reader.Refusal is null && reader.Position < end);

        return filled.ToImmutable();
    }
}
