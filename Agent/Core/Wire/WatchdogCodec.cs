using System.Collections.Immutable;
using System.Text;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The addition with the watchdog records. It spells the names out: the body need not list an absent node.</summary>
internal static class WatchdogCodec
{
    public static void Write(ref WireWriter writer, ImmutableArray<WatchdogEntry> entries)
    {
        var start = writer.Written;
        foreach (var entry in entries)
        {
            writer.Name(entry.Node);
            writer.Duration(entry.Timeout);
        }

        writer.Wrap(HeartbeatAdditions.Watchdogs, start);
    }

    public static ImmutableArray<WatchdogEntry> Read(ref WireReader reader, int end)
    {
        var entries = ImmutableArray.CreateBuilder<WatchdogEntry>();
        for (var last = ""; reader.Refusal is null && reader.Position < end; last = entries[^1].Node)
        {
            var name = reader.Name();
            var entry = new WatchdogEntry(Encoding.UTF8.GetString(name), reader.Duration());
            if (!System.Text.Unicode.Utf8.IsValid(name) || string.CompareOrdinal(entry.Node, last) <= 0 || entry.Timeout == TimeSpan.Zero
                || entries.Count == Roster.Capacity)
                reader.Refuse(HeartbeatCodec.Malformed);
            entries.Add(entry);
        }

        if (entries.Count == 0)
            reader.Refuse(HeartbeatCodec.Malformed);
        return entries.ToImmutable();
    }
}
