using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// The names of all nodes that any revision since this agent's start named. An index, once given, stays; so sets and tables of
/// nodes survive a change of the topology. Local to one agent: packets carry names.
/// </summary>
public sealed class Roster
{
    /// <summary>What a <see cref="NodeSet"/> holds.</summary>
    public const int Capacity = 64;

    private readonly List<string> _names = [];
    private readonly List<byte[]> _onTheWire = [];

    public int Count => _names.Count;

    public string this[int node] => _names[node];

    internal ReadOnlySpan<byte> Utf8(int node) => _onTheWire[node];

    /// <summary>Whether each index means the same node in both.</summary>
    internal bool Matches(Roster other) => CollectionsMarshal.AsSpan(_names).SequenceEqual(CollectionsMarshal.AsSpan(other._names));

    /// <summary>-1 when unknown.</summary>
    public int IndexOf(string name) => _names.IndexOf(name);

    /// <summary>The index of the UTF-8 name; -1 when unknown. Allocates nothing.</summary>
    public int IndexOf(ReadOnlySpan<byte> name)
    {
        for (var i = 0; i < _onTheWire.Count; i++)
        {
            if (name.SequenceEqual(_onTheWire[i]))
                return i;
        }

        return -1;
    }

    /// <summary>The index of the name, given one if it has none; -1 when the roster is full.</summary>
    public int Add(string name)
    {
        var index = IndexOf(name);
        if (index >= 0 || Count == Capacity)
            return index;
        _names.Add(name);
        _onTheWire.Add(System.Text.Encoding.UTF8.GetBytes(name));
        return Count - 1;
    }

    /// <summary>Names in ordinal order, for display.</summary>
    public IReadOnlyList<string> Names(NodeSet set)
    {
        var names = new List<string>(set.Count);
        foreach (var node in set)
            names.Add(_names[node]);
        names.Sort(StringComparer.Ordinal);
        return names;
    }
}
