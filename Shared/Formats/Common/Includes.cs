namespace ClusterPortal.Shared.Formats.Common;

/// <summary>Finds included files among the uploaded ones. Nothing is ever read from a disk.</summary>
internal sealed class Includes(IReadOnlyList<SourceFile> files)
{
    public const int Deepest = 8;

    /// <summary>With the limit on lines, this keeps files that include each other many times from multiplying without bound.</summary>
    public const int MostIncludes = 2_000;

    private const int MostAlternatives = 64;
    private const int LongestPattern = 512;

    private int _includes;
    private long _lines;

    /// <summary>The files that an include line stands for, in the order of their names. Gives the line its outcome.</summary>
    /// <param name="chain">The files from the top-level one down to the one that holds the line.</param>
    public IReadOnlyList<SourceFile> Take(IReadOnlyList<SourceFile> chain, SourceLine line, int column, string pattern, bool required)
    {
        if (chain.Count > Deepest || ++_includes > MostIncludes || _lines > SourceFile.MaxLines)
        {
            line.Error(column,
                $"Too many includes: the limits are {Deepest} levels, {MostIncludes} include lines and {SourceFile.MaxLines} lines.");
            return [];
        }
        var found = Find(chain[0], chain[^1], pattern);
        if (found.Find(chain.Contains) is { } loop && !IsGlob(pattern))
        {
            line.Error(column, $"{loop.Name} includes itself. Remove this line.");
            return [];
        }
        found.RemoveAll(chain.Contains);
        _lines += found.Sum(f => f.Lines.Count);
        found.ForEach(f => f.WasIncluded = true);
        if (found.Count > 0)
            line.Applied($"Includes {string.Join(", ", found.Select(f => f.Name))}.");
        else if (required)
            line.Error(column, $"No imported file matches {pattern}, so its settings are missing. Import the whole directory.");
        else
            line.Warning(column, $"No imported file matches {pattern}, so its settings are missing. Import the whole directory.");
        return found;
    }

    /// <summary>
    /// An upload rarely has the node's directory layout. So after the exact place, ever shorter endings of the pattern are tried in the
    /// folder of the top-level file, and then in the folders above it, which nodes may share.
    /// </summary>
    public List<SourceFile> Find(SourceFile top, SourceFile from, string pattern)
    {
        pattern = pattern.Trim().Trim('"', '\'');
        if (pattern.Length is 0 or > LongestPattern)
            return [];
        return [.. Alternatives(pattern).SelectMany(p => FindOne(top, from, p)).Distinct()];
    }

    private List<SourceFile> FindOne(SourceFile top, SourceFile from, string pattern)
    {
        if (Matching(Segments(pattern.StartsWith('/') ? pattern
            : string.Join('/', [.. from.Path[..^1], pattern]))) is { Count: > 0 } exact)
            return exact;
        var wanted = Segments(pattern);
        for (var depth = top.Path.Length - 1; depth >= 0; depth--)
        {
            for (var skip = 0; skip < wanted.Length; skip++)
            {
                // A bare *.conf must not swallow the main file of another node.
                var found = Matching([.. top.Path[..depth], .. wanted[skip..]]).FindAll(f => f != top
                    && !(skip == wanted.Length - 1 && IsGlob(wanted[^1])
                    && (f.IsMain || f.Kind is not (FormatKind.Unknown or FormatKind.Keepalived))));
                if (found.Count > 0)
                    return found;
            }
        }
        return [];
    }

    private List<SourceFile> Matching(string[] pattern) =>
    [
        .. files.Where(f => !f.IsRefused && f.Path.Length == pattern.Length && f.Path.Zip(pattern).All(p => Matches(p.Second, p.First)))
            .OrderBy(f => string.Join('/', f.Path), StringComparer.Ordinal),
    ];

    private static bool Matches(string pattern, string name) =>
        pattern == name || ((!name.StartsWith('.') || pattern.StartsWith('.')) && Glob.Matches(pattern, name));

    private static bool IsGlob(string pattern) => pattern.AsSpan().ContainsAny("*?[");

    /// <summary>The parts of a path, with . and .. resolved.</summary>
    public static string[] Segments(string path)
    {
        var parts = new List<string>();
        foreach (var part in path.Split(['/', '\\'], StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == ".." && parts.Count > 0 && parts[^1] != "..")
                parts.RemoveAt(parts.Count - 1);
            else if (part != ".")
                parts.Add(part);
        }
        return [.. parts];
    }

    /// <summary>Expands {a,b}.</summary>
    private static List<string> Alternatives(string pattern)
    {
        var done = new List<string>();
        var open = new Stack<string>([pattern]);
        while (done.Count < MostAlternatives && open.TryPop(out var next))
        {
            var end = next.IndexOf('}', StringComparison.Ordinal);
            var start = end < 0 ? -1 : next.LastIndexOf('{', end);
            if (start < 0)
                done.Add(next);
            else
                Enumerable.Reverse(next[(start + 1)..end].Split(',')).ToList()
                    .ForEach(a => open.Push(next[..start] + a + next[(end + 1)..]));
        }
        return done;
    }
}
