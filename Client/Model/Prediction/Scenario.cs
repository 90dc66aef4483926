using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Prediction;

/// <summary>What a person supposes on the what-if page: nodes without power, links cut, real servers that no longer answer.</summary>
public sealed class Scenario
{
    private readonly SortedSet<string> _nodes = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _servers = new(StringComparer.Ordinal);
    private readonly List<LinkCut> _cuts = [];

    public IReadOnlyCollection<string> NodesLost => _nodes;

    /// <summary>As <c>service/address:port</c>.</summary>
    public IReadOnlyCollection<string> ServersLost => _servers;

    public IReadOnlyList<LinkCut> Cuts => _cuts;

    /// <summary>The person's draft instead of the newest revision.</summary>
    public bool WithDraft { get; set; }

    public int? SwitchRebootSeconds { get; set; }

    public bool Empty => _nodes.Count + _servers.Count + _cuts.Count == 0 && !WithDraft && SwitchRebootSeconds is null;

    public void ToggleNode(string node) => Toggle(_nodes, node);

    public void ToggleServer(string server) => Toggle(_servers, server);

    /// <summary>Whole, then cut both ways, then deaf in this direction alone, then whole again.</summary>
    public void ToggleLink(string speaker, string listener)
    {
        var both = _cuts.Find(c => c.BothWays && Joins(c, speaker, listener));
        if (both is not null)
        {
            _cuts.Remove(both);
            _cuts.Add(new LinkCut(speaker, listener, BothWays: false));
        }
        else if (_cuts.RemoveAll(c => Joins(c, speaker, listener)) == 0)
        {
            _cuts.Add(new LinkCut(speaker, listener));
        }
    }

    /// <summary>Nothing that the speaker sends reaches the listener.</summary>
    public bool IsCut(string speaker, string listener) =>
        _cuts.Exists(c => (c.From == speaker && c.To == listener) || (c.BothWays && c.From == listener && c.To == speaker));

    /// <summary>A node that nobody hears and that hears nobody: as if both its cables were pulled.</summary>
    public void Isolate(string node, IEnumerable<string> others)
    {
        _cuts.RemoveAll(c => c.From == node || c.To == node);
        _cuts.AddRange(others.Where(o => o != node).Select(o => new LinkCut(node, o)));
    }

    public void Take(IEnumerable<LinkCut> cuts)
    {
        _cuts.Clear();
        _cuts.AddRange(cuts);
    }

    public void Clear()
    {
        _nodes.Clear();
        _servers.Clear();
        _cuts.Clear();
        WithDraft = false;
        SwitchRebootSeconds = null;
    }

    public WhatIfQuestion Question(string? draft) => new()
    {
        NodesLost = [.. _nodes],
        Cuts = [.. _cuts],
        ServersLost = [.. _servers],
        SwitchRebootSeconds = SwitchRebootSeconds,
        Document = WithDraft ? draft : null,
    };

    private static void Toggle(SortedSet<string> set, string name)
    {
        if (!set.Remove(name))
            set.Add(name);
    }

    private static bool Joins(LinkCut cut, string a, string b) => (cut.From == a && cut.To == b) || (cut.From == b && cut.To == a);
}
