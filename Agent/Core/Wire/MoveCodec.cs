using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The addition with operators' moves.</summary>
internal static class MoveCodec
{
    public static void Write(ref WireWriter writer, in NodeTableWriter nodes, Heartbeat packet)
    {
        var start = writer.Written;
        foreach (var move in packet.Moves)
        {
            var group = GroupEntry.PositionIn(packet.Groups.AsSpan(), move.Group);
            if (group < 0 || (move.Target >= 0 && !nodes.Named.Contains(move.Target)))
                continue;
            writer.Byte((byte)group);
            writer.Number(move.Number);
            writer.Byte(nodes.PlaceOfTarget(move.Target));
        }

        writer.Wrap(HeartbeatAdditions.Moves, start);
    }

    public static ImmutableArray<MoveEntry> Read(ref WireReader reader, ref NodeTableReader nodes, List<GroupEntry> groups, int end)
    {
        var moves = new List<MoveEntry>();
        var seen = default(GroupSet);
        while (reader.Refusal is null && reader.Position < end)
        {
            var group = reader.Below(groups.Count);
            if (!seen.Add(group))
                reader.Refuse(HeartbeatCodec.Malformed);
            var number = reader.Number();
            if (nodes.Target(ref reader, out var target) && reader.Refusal is null)
                moves.Add(new MoveEntry(groups[group].Group, number, target));
        }

        return [.. moves];
    }
}
