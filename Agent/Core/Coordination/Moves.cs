using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Where operators want groups. Every node remembers and repeats it, so that whoever coordinates next knows. Of two words on a group the one with the
/// higher number counts everywhere.
/// </summary>
internal sealed class Moves(NodeContext node)
{
    private readonly SortedDictionary<string, MoveEntry> _words = new(StringComparer.Ordinal);

    public ImmutableArray<MoveEntry> Words { get; private set; } = [];

    /// <summary>-1: nowhere in particular.</summary>
    public int TargetOf(string group) => _words.TryGetValue(group, out var word) ? word.Target : -1;

    public void Ask(string group, int target)
    {
        if (TargetOf(group) != target)
            Take(new MoveEntry(group, _words.TryGetValue(group, out var word) ? word.Number + 1 : 1, target));
    }

    public void Hear()
    {
        foreach (var other in node.Up)
        {
            var told = node.Peer(other).Last!.Moves;
            for (var i = 0; i < told.Length; i++)
            {
                if (IsNews(told[i]))
                    Take(told[i]);
            }
        }
    }

    /// <summary>Groups that are declared no more are forgotten.</summary>
    public void Follow()
    {
        foreach (var group in _words.Keys.Where(group => node.Group(group) is null).ToList())
            _words.Remove(group);
        Words = [.. _words.Values];
    }

    private bool IsNews(MoveEntry told)
    {
        if (!_words.TryGetValue(told.Group, out var mine))
            return node.Group(told.Group) is not null;
        // Two operators at one moment on two nodes: all must come to the same answer.
        return told.Number > mine.Number
            || (told.Number == mine.Number && string.CompareOrdinal(node.Name(told.Target), node.Name(mine.Target)) > 0);
    }

    private void Take(MoveEntry word)
    {
        _words[word.Group] = word;
        Words = [.. _words.Values];
        node.Changed = true;
    }
}
