using System.Collections.Immutable;
using System.Text;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>Reads a packet's table of node names, and translates its places into indexes of the roster.</summary>
internal struct NodeTableReader
{
    private RosterTable _indexes;

    /// <summary>The places that the packet has referred to. It must refer to all, so that it has only one valid form.</summary>
    private ulong _used;
    private List<string>? _unknown;

    public NodeTableReader(in RosterTable indexes, int count) => (_indexes, Count) = (indexes, count);

    public int Count { get; private set; }

    public readonly RosterTable Indexes => _indexes;

    public readonly bool AllUsed => _used == (Count == 64 ? ulong.MaxValue : (1UL << Count) - 1);

    /// <summary>The names that the roster lacks.</summary>
    public readonly ImmutableArray<string> Unknown => _unknown?.ToImmutableArray() ?? [];

    /// <summary>-1: a node that is unknown here.</summary>
    public readonly int this[int place] => _indexes[place];

    public void Read(ref WireReader reader, ReadOnlySpan<byte> packet, Roster roster)
    {
        _used = 1; // the sender
        var count = reader.Byte();
        if (count is 0 or > HeartbeatCodec.MaxNodes)
            reader.Refuse(HeartbeatCodec.Malformed);
        Span<int> starts = stackalloc int[HeartbeatCodec.MaxNodes];
        Span<int> lengths = stackalloc int[HeartbeatCodec.MaxNodes];
        for (; Count < count && reader.Refusal is null; Count++)
        {
            var name = reader.Name();
            (starts[Count], lengths[Count]) = (reader.Position - name.Length, name.Length);
            for (var i = 0; i < Count; i++)
            {
                if (packet.Slice(starts[i], lengths[i]).SequenceEqual(name))
                    reader.Refuse(HeartbeatCodec.Malformed);
            }

            _indexes[Count] = (sbyte)roster.IndexOf(name);
            if (_indexes[Count] < 0)
                (_unknown ??= []).Add(Encoding.UTF8.GetString(name));
        }
    }

    public int Place(ref WireReader reader)
    {
        var place = reader.Below(Count);
        _used |= 1UL << place;
        return place;
    }

    public NodeSet Places(ref WireReader reader)
    {
        var places = reader.Mask(Count);
        _used |= places;
        return new NodeSet(places);
    }

    /// <summary>A node that its list has not named yet; -1 if it is unknown here.</summary>
    public int DistinctNode(ref WireReader reader, ref ulong seen)
    {
        var place = Place(ref reader);
        if ((seen >> place & 1) != 0)
            reader.Refuse(HeartbeatCodec.Malformed);
        seen |= 1UL << place;
        return _indexes[place];
    }

    /// <summary>Without the nodes that are unknown here.</summary>
    public NodeSet Nodes(ref WireReader reader) => Known(Places(ref reader));

    public readonly NodeSet Known(NodeSet places)
    {
        var nodes = NodeSet.None;
        foreach (var place in places)
        {
            if (_indexes[place] >= 0)
                nodes = nodes.With(_indexes[place]);
        }

        return nodes;
    }

    /// <summary>The target of an order or a move; -1: nowhere. False if it is a node that is unknown here.</summary>
    public bool Target(ref WireReader reader, out int target)
    {
        target = -1;
        var place = reader.Byte();
        if (place == HeartbeatFlags.Nowhere)
            return true;
        if (place >= Count)
        {
            reader.Refuse(HeartbeatCodec.Malformed);
            return false;
        }

        _used |= 1UL << place;
        target = _indexes[place];
        return target >= 0;
    }
}
