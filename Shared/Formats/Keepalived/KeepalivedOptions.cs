using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>A line in the style of ip(8): options with a value, and bare words, in any order.</summary>
internal sealed class KeepalivedOptions
{
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);

    public List<string> Bare { get; } = [];

    /// <summary>The first value under any of these names.</summary>
    public string? this[params string[] names]
    {
        get
        {
            _asked.UnionWith(names);
            return names.Select(name => _values.GetValueOrDefault(name)).FirstOrDefault(value => value is not null);
        }
    }

    /// <summary>Options and bare words that nobody has asked for.</summary>
    public IEnumerable<string> Unused => _values.Keys.Where(name => !_asked.Contains(name)).Concat(Bare);

    public static KeepalivedOptions Read(Statement statement, int skip, string[] withValue)
    {
        var options = new KeepalivedOptions();
        for (var i = skip; i < statement.Words.Count; i++)
        {
            var word = statement.Words[i].Text;
            if (withValue.Contains(word, StringComparer.Ordinal) && i + 1 < statement.Words.Count)
                options._values.TryAdd(word, statement.Words[++i].Text);
            else
                options.Bare.Add(word);
        }

        return options;
    }

    /// <summary>Whether a bare word is there; it then counts as used.</summary>
    public bool Flag(string word) => Bare.RemoveAll(bare => bare == word) > 0;

    /// <summary>Warns of everything that is unused, and of what the caller adds.</summary>
    public void WarnOfRest(Statement statement, params IEnumerable<string?> others)
    {
        if (Unused.Concat(others.OfType<string>()).Take(10).ToList() is { Count: > 0 } lost)
            statement.Line.Warning(statement.Column, $"These options are not supported and are left out: {string.Join(", ", lost)}.");
    }
}
