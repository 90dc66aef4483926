using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The additions that extend the body's group entries. Each lists, by rising position, the groups that have a value.</summary>
internal static class GroupDetailsCodec
{
    public static void WriteConditions(ref WireWriter writer, ImmutableArray<GroupEntry> groups)
    {
        var start = writer.Written;
        for (var i = 0; i < groups.Length; i++)
        {
            if (groups[i].Eligibility is var eligibility && eligibility == default)
                continue;
            writer.Byte((byte)i);
            writer.Byte((byte)eligibility.State);
            writer.Number((uint)((eligibility.Weight << 1) ^ (eligibility.Weight >> 31))); // zigzag: small of either sign is short
            writer.Number((ulong)eligibility.Cause);
        }

        writer.Wrap(HeartbeatAdditions.Conditions, start);
    }

    public static void ReadConditions(ref WireReader reader, List<GroupEntry> groups, int end)
    {
        for (var group = -1; TryNext(ref reader, groups.Count, end, ref group);)
        {
            var state = (EligibilityState)reader.Below((int)EligibilityState.Settling + 1);
            var zigzag = (int)reader.Number(2 * Eligibility.MostWeight);
            var eligibility = new Eligibility(state, (zigzag >> 1) ^ -(zigzag & 1), (int)reader.Number(Eligibility.MostCause));
            if (eligibility == default)
                reader.Refuse(HeartbeatCodec.Malformed);
            groups[group] = groups[group] with { Eligibility = eligibility };
        }
    }

    public static void WriteMigrations(ref WireWriter writer, ImmutableArray<GroupEntry> groups)
    {
        var start = writer.Written;
        for (var i = 0; i < groups.Length; i++)
        {
            if (groups[i].Migration is not { State: not MigrationState.None } migration)
                continue;
            writer.Byte((byte)i);
            writer.Byte((byte)migration.State);
            writer.Number(migration.Ticket);
        }

        writer.Wrap(HeartbeatAdditions.Migrations, start);
    }

    public static void ReadMigrations(ref WireReader reader, List<GroupEntry> groups, int end)
    {
        for (var group = -1; TryNext(ref reader, groups.Count, end, ref group);)
        {
            var state = (MigrationState)reader.Below((int)MigrationState.Failed + 1);
            var migration = new MigrationEntry(state, (uint)reader.Number(uint.MaxValue));
            if (state == MigrationState.None)
                reader.Refuse(HeartbeatCodec.Malformed);
            groups[group] = groups[group] with { Migration = migration };
        }
    }

    public static void WriteProbes(ref WireWriter writer, ImmutableArray<GroupEntry> groups)
    {
        var start = writer.Written;
        for (var i = 0; i < groups.Length; i++)
        {
            if (groups[i].Probe is var probe && probe == default)
                continue;
            writer.Byte((byte)i);
            writer.Byte((byte)probe.State);
            writer.Number(probe.Round);
            writer.Number((ulong)probe.Copies);
        }

        writer.Wrap(HeartbeatAdditions.Probes, start);
    }

    public static void ReadProbes(ref WireReader reader, List<GroupEntry> groups, int end)
    {
        for (var group = -1; TryNext(ref reader, groups.Count, end, ref group);)
        {
            var state = (ProbeState)reader.Below((int)ProbeState.Pending + 1);
            var probe = new ProbeEntry(state, (uint)reader.Number(uint.MaxValue), (int)reader.Number(ProbeEntry.AllCopies));
            if (probe == default)
                reader.Refuse(HeartbeatCodec.Malformed);
            groups[group] = groups[group] with { Probe = probe };
        }
    }

    public static void WriteRestarts(ref WireWriter writer, ImmutableArray<GroupEntry> groups)
    {
        var start = writer.Written;
        for (var i = 0; i < groups.Length; i++)
        {
            if (groups[i].Restarting)
                writer.Byte((byte)i);
        }

        writer.Wrap(HeartbeatAdditions.Restarts, start);
    }

    public static void ReadRestarts(ref WireReader reader, List<GroupEntry> groups, int end)
    {
        for (var group = -1; TryNext(ref reader, groups.Count, end, ref group);)
            groups[group] = groups[group] with { Restarting = true };
    }

    public static void WriteStaging(ref WireWriter writer, in NodeTableWriter nodes, ImmutableArray<GroupEntry> groups)
    {
        var start = writer.Written;
        for (var i = 0; i < groups.Length; i++)
        {
            if (groups[i].StagesOn is not { } target || !nodes.Named.Contains(target))
                continue;
            writer.Byte((byte)i);
            writer.Byte(nodes.PlaceOf(target));
        }

        writer.Wrap(HeartbeatAdditions.Staging, start);
    }

    public static void ReadStaging(ref WireReader reader, ref NodeTableReader nodes, List<GroupEntry> groups, int end)
    {
        for (var group = -1; TryNext(ref reader, groups.Count, end, ref group);)
        {
            if (!nodes.Target(ref reader, out var target))
                continue;
            if (target < 0)
                reader.Refuse(HeartbeatCodec.Malformed);
            groups[group] = groups[group] with { StagesOn = target };
        }
    }

    public static void WriteEdits(ref WireWriter writer, ImmutableArray<GroupEntry> groups)
    {
        var start = writer.Written;
        for (var i = 0; i < groups.Length; i++)
        {
            if (groups[i] is { Proven: 0, ResumesUnedited: false })
                continue;
            writer.Byte((byte)i);
            writer.Number(groups[i].Proven);
            writer.Byte((byte)(groups[i].ResumesUnedited ? 1 : 0));
        }

        writer.Wrap(HeartbeatAdditions.Edits, start);
    }

    public static void ReadEdits(ref WireReader reader, List<GroupEntry> groups, int end)
    {
        for (var group = -1; TryNext(ref reader, groups.Count, end, ref group);)
        {
            groups[group] = groups[group] with { Proven = (uint)reader.Number(uint.MaxValue), ResumesUnedited = reader.Below(2) == 1 };
            if (groups[group] is { Proven: 0, ResumesUnedited: false })
                reader.Refuse(HeartbeatCodec.Malformed);
        }
    }

    public static void WriteLinks(ref WireWriter writer, ImmutableArray<GroupEntry> groups)
    {
        var start = writer.Written;
        for (var i = 0; i < groups.Length; i++)
        {
            if (groups[i].LacksLink)
                writer.Byte((byte)i);
        }

        writer.Wrap(HeartbeatAdditions.Links, start);
    }

    public static void ReadLinks(ref WireReader reader, List<GroupEntry> groups, int end)
    {
        for (var group = -1; TryNext(ref reader, groups.Count, end, ref group);)
            groups[group] = groups[group] with { LacksLink = true };
    }

    /// <summary>Reads the next position, which must be above the last. False at the end, and once the packet is refused.</summary>
    private static bool TryNext(ref WireReader reader, int groups, int end, ref int position)
    {
        if (reader.Refusal is not null || reader.Position >= end)
            return false;
        var last = position;
        position = reader.Below(groups);
        if (position <= last)
            reader.Refuse(HeartbeatCodec.Malformed);
        return reader.Refusal is null;
    }
}
