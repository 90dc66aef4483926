using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Name-value pairs, of which the first of a name counts. Reading a name marks that pair as imported.</summary>
internal sealed class CibSettings(IReadOnlyList<(string Name, CibElement Pair)> pairs)
{
    private readonly IReadOnlyList<(string Name, CibElement Pair)> _pairs = pairs;
    private readonly ILookup<string, CibElement> _byName = pairs.ToLookup(p => p.Name, p => p.Pair, StringComparer.Ordinal);

    public IEnumerable<string> Names => _byName.Select(g => g.Key);

    public string? this[string name] => Pair(name)?.Value;

    public string? Peek(string name) => _byName[name].FirstOrDefault()?.Value;

    /// <summary>The pair of the first of these names that has one.</summary>
    public CibElement? Pair(params string[] names)
    {
        var found = names.SelectMany(name => _byName[name]).ToList();
        foreach (var other in found.Skip(1))
            other.IgnoreUnlessTaken($"Another value overrides this {other.Name}.");
        return found.FirstOrDefault()?.Take();
    }

    public CibSettings Then(CibSettings fallback) => new([.. _pairs, .. fallback._pairs]);

    public bool? Flag(params string[] names) =>
        Pair(names) is { Value: not "default" } pair ? Checked(pair, CibValues.Boolean(pair.Value)) : null;

    public int? Score(params string[] names) => Pair(names) is { } pair ? Checked(pair, CibValues.Score(pair.Value)) : null;

    public int? Duration(params string[] names) => Pair(names) is { } pair ? Checked(pair, CibValues.Milliseconds(pair.Value)) : null;

    /// <param name="names">Separated by spaces.</param>
    public void Ignore(string names, Sentence reason)
    {
        foreach (var pair in names.Split(' ').SelectMany(n => _byName[n]))
            pair.IgnoreUnlessTaken(reason);
    }

    /// <summary>For a setting whose usual value is what the cluster does anyway. Any other value is left to be warned about.</summary>
    public void Accept(string name, params string[] values)
    {
        foreach (var pair in _byName[name].Where(p => values.Any(value => CibValues.Means(p.Value, value))))
            pair.IgnoreUnlessTaken(CibAccount.Needless(name));
    }

    private static T? Checked<T>(CibElement pair, T? value) where T : struct
    {
        if (value is null)
            pair.Warn($"The value of {pair.Name} is not valid, so the default applies.");
        return value;
    }
}
