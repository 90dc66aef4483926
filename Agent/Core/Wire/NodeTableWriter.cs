using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>Writes a packet's table of node names, and then refers to nodes by their place in it.</summary>
internal struct NodeTableWriter
{
    private PlaceTable _places;
    private int _count;

    public NodeSet Named { get; private set; }

    /// <summary>The sender, then the other nodes in the order of the roster.</summary>
    public void Write(ref WireWriter writer, int sender, NodeSet others, Roster roster)
    {
        Named = others.With(sender);
        writer.Byte((byte)Named.Count);
        Add(ref writer, sender, roster);
        foreach (var node in others.Without(sender))
            Add(ref writer, node, roster);
    }

    public readonly byte PlaceOf(int node) => _places[node];

    public readonly byte PlaceOfTarget(int target) => target < 0 ? HeartbeatFlags.Nowhere : _places[target];

    public readonly void Nodes(ref WireWriter writer, NodeSet nodes)
    {
        ulong bits = 0;
        foreach (var node in nodes)
            bits |= 1UL << _places[node];
        writer.Mask(bits, _count);
    }

    private void Add(ref WireWriter writer, int node, Roster roster)
    {
        writer.Name(roster.Utf8(node));
        _places[node] = (byte)_count++;
    }

    [InlineArray(Roster.Capacity)]
    private struct PlaceTable
    {
        private byte _first;
    }
}
