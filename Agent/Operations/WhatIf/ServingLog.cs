using System.Net;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Something that a virtual node serves.</summary>
internal readonly record struct Served(char Kind, string Name)
{
    public static Served Vip(IPAddress address) => new('v', address.ToString());

    /// <summary>Any resource but an address or a director.</summary>
    public static Served Resource(string name) => new('r', name);

    public static Served Group(string name) => new('g', name);
}

/// <param name="To">Null: it is not served at the end.</param>
/// <param name="Downtime">Until it is served again; zero if it never is.</param>
internal sealed record Interruption(string From, string? To, TimeSpan Downtime);

/// <summary>When each VIP, resource and group was served where, as the agents' own executor caused it in a virtual cluster.</summary>
internal sealed class ServingLog(VirtualTime time)
{
    private readonly Dictionary<Served, SortedSet<string>> _nodes = [];
    private readonly List<(long At, Served What, string Node, bool Serves)> _changes = [];
    private readonly HashSet<string> _migrated = new(StringComparer.Ordinal);
    private Dictionary<Served, string[]> _first = [];
    private ILookup<Served, int>? _index;

    /// <summary>What is served now is what can be interrupted.</summary>
    public void Begin()
    {
        _first = _nodes.ToDictionary(pair => pair.Key, pair => pair.Value.ToArray());
        _changes.Clear();
        _migrated.Clear();
    }

    /// <returns>That is news.</returns>
    public bool Set(Served what, string node, bool serves)
    {
        if (!_nodes.TryGetValue(what, out var nodes))
            _nodes[what] = nodes = new(StringComparer.Ordinal);
        var isNews = serves ? nodes.Add(node) : nodes.Remove(node);
        if (isNews)
            _changes.Add((time.Now, what, node, serves));
        return isNews;
    }

    public void EndAll(string node)
    {
        foreach (var what in _nodes.Keys.ToList())
            Set(what, node, serves: false);
    }

    public void Migrates(string group) => _migrated.Add(group);

    public bool HasMigrated(string group) => _migrated.Contains(group);

    /// <summary>The nodes that serve it now; null: those that did at the beginning, or none.</summary>
    public IReadOnlyCollection<string>? OtherNodesOf(Served what) =>
        _nodes.GetValueOrDefault(what) is { Count: > 0 } now && !now.SetEquals(_first.GetValueOrDefault(what) ?? []) ? now : null;

    /// <summary>
    /// Null if one node served it all the time, or none did at the beginning. The copies of a clone do not wait for each other, so an
    /// overlap of two proves nothing. To be asked when the log is complete.
    /// </summary>
    /// <param name="successor">What it is called after the change.</param>
    /// <param name="useless">The nodes whose copy of a clone answers no client.</param>
    public Interruption? Of(Served what, Served successor, IReadOnlyList<string>? useless = null)
    {
        if (_first.GetValueOrDefault(what)?.Except(useless ?? [], StringComparer.Ordinal).ToList() is not [var from, ..] nodes)
            return null;
        _index ??= Enumerable.Range(0, _changes.Count).ToLookup(i => _changes[i].What);
        var serving = nodes.Select(node => (What: what, Node: node)).ToList();
        var (downSince, downtime) = ((long?)null, 0L);
        foreach (var (at, changed, node, serves) in _index[what].Union(_index[successor]).Order().Select(i => _changes[i]))
        {
            if (useless?.Contains(node, StringComparer.Ordinal) == true)
                continue;
            if (serves && serving.Count == 0)
                downtime += at - downSince!.Value;
            if (serves)
                serving.Add((changed, node));
            else if (serving.Remove((changed, node)) && serving.Count == 0)
                downSince = at;
        }

        return downSince is null && nodes.Except(_index[what].Select(i => _changes[i].Node), StringComparer.Ordinal).Any() ? null
            : serving.Count == 0 ? new(from, To: null, TimeSpan.Zero)
            : new(from, serving.Exists(s => s.Node == from) ? from : serving[0].Node, TimeSpan.FromTicks(downtime));
    }
}
