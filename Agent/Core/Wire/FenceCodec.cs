using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>The additions with the nodes that are fenced or being fenced, and with the orders to fence them.</summary>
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

    public static void WriteOrders(ref WireWriter writer, in NodeTableWriter nodes, ImmutableArray<FenceOrder> orders)
    {
        var start = writer.Written;
        foreach (var order in orders)
        {
            if (!nodes.Named.Contains(order.Node) || !nodes.Named.Contains(order.Deputy))
                continue;
            writer.Byte(nodes.PlaceOf(order.Node));
            writer.Fixed(order.Incarnation);
            writer.Byte((byte)order.Reason);
            writer.Byte(nodes.PlaceOf(order.Deputy));
            writer.Number(order.Sequence);
        }

        writer.Wrap(HeartbeatAdditions.FenceOrders, start);
    }

    public static ImmutableArray<FenceOrder> ReadOrders(ref WireReader reader, ref NodeTableReader nodes, int end)
    {
        var orders = new List<FenceOrder>();
        ulong seen = 0;
        while (reader.Refusal is null && reader.Position < end)
        {
            var node = nodes.DistinctNode(ref reader, ref seen);
            var incarnation = reader.Fixed();
            var reason = (FenceReason)reader.Below((int)FenceReason.CurrentCopy + 1);
            var deputy = nodes[nodes.Place(ref reader)];
            var sequence = reader.Number(ulong.MaxValue);
            if (node >= 0 && deputy >= 0)
                orders.Add(new FenceOrder(node, incarnation, reason, deputy, sequence));
        }

        return [.. orders];
    }
}
