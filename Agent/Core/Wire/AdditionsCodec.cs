using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>
/// The optional additions behind a heartbeat's body, in rising order of their tags. Each has a length, so an older agent skips those that
/// it does not know. They name only nodes and groups that the body lists, because that agent checks that the body uses its whole table.
/// </summary>
internal static class AdditionsCodec
{
    private const int Released = 1;
    private const int AcceptsRelease = 2;

    public static void Write(ref WireWriter writer, in NodeTableWriter nodes, Heartbeat packet)
    {
        var start = writer.Written;
        if (packet.LongestGrant > TimeSpan.Zero)
            writer.Duration(packet.LongestGrant);
        writer.Wrap(HeartbeatAdditions.LongestGrant, start);
        MoveCodec.Write(ref writer, nodes, packet);
        FenceCodec.Write(ref writer, nodes, packet.Fenced);

        start = writer.Written;
        if ((packet.Polls & nodes.Named) is { IsEmpty: false } polled)
            nodes.Nodes(ref writer, polled);
        writer.Wrap(HeartbeatAdditions.Polls, start);

        start = writer.Written;
        if (packet.Boot != 0)
            writer.Number(packet.Boot);
        writer.Wrap(HeartbeatAdditions.Boot, start);
        GroupDetailsCodec.WriteConditions(ref writer, packet.Groups);
        GroupDetailsCodec.WriteMigrations(ref writer, packet.Groups);
        ReplicaCodec.Write(ref writer, packet.Replicas);
        GroupDetailsCodec.WriteProbes(ref writer, packet.Groups);

        start = writer.Written;
        if (packet.LeaseReleased || packet.AcceptsRelease)
            writer.Byte((byte)((packet.LeaseReleased ? Released : 0) | (packet.AcceptsRelease ? AcceptsRelease : 0)));
        writer.Wrap(HeartbeatAdditions.Release, start);
        GroupDetailsCodec.WriteRestarts(ref writer, packet.Groups);
        ReplicaDataCodec.Write(ref writer, packet.Replicas);
        WatchdogCodec.Write(ref writer, packet.Watchdogs);
        GroupDetailsCodec.WriteStaging(ref writer, nodes, packet.Groups);
        GroupDetailsCodec.WriteEdits(ref writer, packet.Groups);
        AttributeCodec.Write(ref writer, packet.Attributes);
        GroupDetailsCodec.WriteLinks(ref writer, packet.Groups);

        start = writer.Written;
        if (packet.LongestStop > TimeSpan.Zero)
            writer.Duration(packet.LongestStop);
        writer.Wrap(HeartbeatAdditions.LongestStop, start);
        AttributeCodec.WriteCommitDefault(ref writer, packet.Attributes);
        FenceCodec.WriteOrders(ref writer, nodes, packet.FenceOrders);

        start = writer.Written;
        if (packet.Standstill > TimeSpan.Zero)
            writer.Duration(packet.Standstill);
        writer.Wrap(HeartbeatAdditions.Standstill, start);
    }

    /// <summary>Reads to the end of the packet.</summary>
    /// <param name="groups">Those of the body. Their details are filled in.</param>
    public static Additions Read(ref WireReader reader, ref NodeTableReader nodes, List<GroupEntry> groups)
    {
        var read = new Additions { Moves = [], Fenced = [], FenceOrders = [], Replicas = [], Watchdogs = [] };
        for (var last = 0; reader.Refusal is null && !reader.AtEnd;)
        {
            var tag = reader.Byte();
            if (tag <= last)
                reader.Refuse(HeartbeatCodec.Malformed);
            last = tag;
            var length = (int)reader.Number(HeartbeatCodec.MaxLength);
            if (length == 0 && tag is <= HeartbeatAdditions.Migrations or HeartbeatAdditions.Probes or HeartbeatAdditions.Restarts
                or HeartbeatAdditions.Staging or HeartbeatAdditions.Edits or HeartbeatAdditions.Links or HeartbeatAdditions.FenceOrders)
                reader.Refuse(HeartbeatCodec.Malformed); // an empty list is left out
            var end = reader.Position + length;
            ReadOne(ref reader, ref nodes, groups, tag, end, ref read);
            if (reader.Position != end || IsLeftOut(tag, read))
                reader.Refuse(HeartbeatCodec.Malformed);
        }

        return read;
    }

    /// <summary>No agent writes these values, and a packet has only one form.</summary>
    private static bool IsLeftOut(byte tag, in Additions read) => tag switch
    {
        HeartbeatAdditions.LongestGrant => read.LongestGrant == TimeSpan.Zero,
        HeartbeatAdditions.LongestStop => read.LongestStop == TimeSpan.Zero,
        HeartbeatAdditions.Standstill => read.Standstill == TimeSpan.Zero,
        HeartbeatAdditions.CommitDefault => read.Attributes is not { KnowsCommitDefault: true },
        HeartbeatAdditions.Boot => read.Boot == 0,
        HeartbeatAdditions.Release => !read.LeaseReleased && !read.AcceptsRelease,
        _ => false,
    };

    private static void ReadRelease(ref WireReader reader, ref Additions read)
    {
        var bits = reader.Below((Released | AcceptsRelease) + 1);
        read.LeaseReleased = (bits & Released) != 0;
        read.AcceptsRelease = (bits & AcceptsRelease) != 0;
    }

    private static void ReadOne(
        ref WireReader reader, ref NodeTableReader nodes, List<GroupEntry> groups, byte tag, int end, ref Additions read)
    {
        switch (tag)
        {
            case HeartbeatAdditions.LongestGrant: read.LongestGrant = reader.Duration(); break;
            case HeartbeatAdditions.Moves: read.Moves = MoveCodec.Read(ref reader, ref nodes, groups, end); break;
            case HeartbeatAdditions.Fenced: read.Fenced = FenceCodec.Read(ref reader, ref nodes, end); break;
            case HeartbeatAdditions.FenceOrders: read.FenceOrders = FenceCodec.ReadOrders(ref reader, ref nodes, end); break;
            case HeartbeatAdditions.Polls: read.Polls = nodes.Nodes(ref reader); break;
            case HeartbeatAdditions.Boot: read.Boot = (uint)reader.Number(uint.MaxValue); break;
            case HeartbeatAdditions.Replicas: read.Replicas = ReplicaCodec.Read(ref reader, end); break;
            case HeartbeatAdditions.Release: ReadRelease(ref reader, ref read); break;
            case HeartbeatAdditions.ReplicaData: read.Replicas = ReplicaDataCodec.Read(ref reader, read.Replicas, end); break;
            case HeartbeatAdditions.Watchdogs: read.Watchdogs = WatchdogCodec.Read(ref reader, end); break;
            case HeartbeatAdditions.Attributes: read.Attributes = AttributeCodec.Read(ref reader); break;
            case HeartbeatAdditions.LongestStop: read.LongestStop = reader.Duration(); break;
            case HeartbeatAdditions.Standstill: read.Standstill = reader.Duration(); break;
            case HeartbeatAdditions.CommitDefault: read.Attributes = AttributeCodec.ReadCommitDefault(ref reader, read.Attributes); break;
            default: ReadGroupDetails(ref reader, ref nodes, groups, tag, end); break;
        }
    }

    /// <summary>An unknown addition is skipped.</summary>
    private static void ReadGroupDetails(ref WireReader reader, ref NodeTableReader nodes, List<GroupEntry> groups, byte tag, int end)
    {
        switch (tag)
        {
            case HeartbeatAdditions.Conditions: GroupDetailsCodec.ReadConditions(ref reader, groups, end); break;
            case HeartbeatAdditions.Migrations: GroupDetailsCodec.ReadMigrations(ref reader, groups, end); break;
            case HeartbeatAdditions.Probes: GroupDetailsCodec.ReadProbes(ref reader, groups, end); break;
            case HeartbeatAdditions.Restarts: GroupDetailsCodec.ReadRestarts(ref reader, groups, end); break;
            case HeartbeatAdditions.Staging: GroupDetailsCodec.ReadStaging(ref reader, ref nodes, groups, end); break;
            case HeartbeatAdditions.Edits: GroupDetailsCodec.ReadEdits(ref reader, groups, end); break;
            case HeartbeatAdditions.Links: GroupDetailsCodec.ReadLinks(ref reader, groups, end); break;
            default: reader.Take(end - reader.Position); break;
        }
    }
}

/// <summary>The fields of a <see cref="Heartbeat"/> that come from its additions.</summary>
internal record struct Additions(
    TimeSpan LongestGrant, ImmutableArray<MoveEntry> Moves, ImmutableArray<FenceEntry> Fenced, NodeSet Polls, uint Boot,
    ImmutableArray<ReplicaEntry> Replicas, bool LeaseReleased, bool AcceptsRelease, ImmutableArray<WatchdogEntry> Watchdogs,
    AttributeEntry? Attributes, TimeSpan LongestStop, ImmutableArray<FenceOrder> FenceOrders, TimeSpan Standstill);

/// <summary>The tags. A number is never used again.</summary>
internal static class HeartbeatAdditions
{
    public const byte LongestGrant = 1;
    public const byte Moves = 2;
    public const byte Fenced = 3;
    public const byte Polls = 4;
    public const byte Boot = 5;
    public const byte Conditions = 6;
    public const byte Migrations = 7;
    public const byte Replicas = 8;
    public const byte Probes = 9;
    public const byte Release = 10;
    public const byte Restarts = 11;
    public const byte ReplicaData = 13;
    public const byte Watchdogs = 14;
    public const byte Staging = 16;
    public const byte Edits = 17;
    public const byte Attributes = 18;
    public const byte Links = 19;
    public const byte LongestStop = 20;
    public const byte CommitDefault = 24;
    public const byte FenceOrders = 25;
    public const byte Standstill = 26;
}
