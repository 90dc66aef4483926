using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>Pairs the secrets of an edited topology with the stored ones, where only one pairing is possible.</summary>
internal sealed class SecretMatches
{
    private readonly ILookup<string, FoundSecret> _storedByAlias;
    private readonly Dictionary<string, Queue<string>> _kept = new(StringComparer.Ordinal);

    public SecretMatches(IReadOnlyList<FoundSecret> stored, IReadOnlyList<FoundSecret> sent)
    {
        _storedByAlias = stored.ToLookup(s => s.Alias, StringComparer.Ordinal);
        var storedByKey = stored.ToLookup(s => s.Key, StringComparer.Ordinal);
        var soleAliases = sent.GroupBy(s => s.Alias, StringComparer.Ordinal)
            .Where(alike => IsOnePlace(alike) && IsOnePlace(_storedByAlias[alike.Key])).Select(alike => alike.Key)
            .ToHashSet(StringComparer.Ordinal);
        foreach (var alike in sent.GroupBy(s => s.Key, StringComparer.Ordinal))
        {
            var alias = alike.First().Alias;
            List<FoundSecret> candidates =
                [.. storedByKey.Contains(alike.Key) ? storedByKey[alike.Key] : soleAliases.Contains(alias) ? _storedByAlias[alias] : []];
            _kept[alike.Key] = new(IsInOrder([.. alike], candidates) ? candidates.Select(s => s.Value) : []);
        }
    }

    /// <summary>The stored value that a sent secret stands for, or null. Ask once for each, in the order of the document.</summary>
    public string? Next(FoundSecret sent) => _kept[sent.Key].TryDequeue(out var value) ? value : null;

    public bool IsSent(string key) => _kept.ContainsKey(key);

    public bool HasCandidates(FoundSecret sent) => _storedByAlias.Contains(sent.Alias);

    /// <summary>
    /// Secrets with one key can be told apart only by their order, so none may have been added or removed. Hooks that look alike
    /// may also have changed places, which matters once one of them has a new value.
    /// </summary>
    private static bool IsInOrder(List<FoundSecret> sent, List<FoundSecret> stored) => sent.Count == stored.Count
        && (IsOnePlace(sent) || sent.Zip(stored).All(p => p.First.Value == TopologyDiff.Blot || p.First.Value == p.Second.Value));

    private static bool IsOnePlace(IEnumerable<FoundSecret> secrets) =>
        secrets.DistinctBy(s => s.Place, StringComparer.Ordinal).Take(2).Count() == 1;
}
