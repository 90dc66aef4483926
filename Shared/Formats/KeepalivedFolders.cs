using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats;

/// <summary>Tells the main file of each keepalived node from the fragments that it includes, so that no fragment becomes a node.</summary>
internal static class KeepalivedFolders
{
    public static void MarkIncluded(List<SourceFile> files)
    {
        var candidates = files.FindAll(f => f is { Kind: FormatKind.Keepalived, IsRefused: false });
        var patterns = files.ToDictionary(f => f, f => new Lazy<List<string>>(() => Patterns(f)));
        foreach (var file in candidates)
            file.IsMain |= file.Path[^1] == "keepalived.conf" || Has(file, "global_defs") || patterns[file].Value.Count > 0;
        var includes = new Includes(files);
        var budget = Includes.MostIncludes;
        foreach (var top in candidates.OrderBy(f => (f.Path.Length, f.Path[^1] != "keepalived.conf")).Where(f => !f.IsIncluded))
        {
            var seen = new HashSet<SourceFile> { top };
            for (var open = new Queue<SourceFile>([top]); open.TryDequeue(out var from);)
            {
                foreach (var found in patterns[from].Value.TakeWhile(_ => budget-- > 0)
                    .SelectMany(p => includes.Find(top, from, p).Where(f => !IsCaughtByWildcard(f, top, p))).Where(seen.Add))
                {
                    found.IsIncluded = true;
                    open.Enqueue(found);
                }
            }
        }
    }

    /// <summary>Fragments that nothing includes.</summary>
    public static void MarkFragments(List<SourceFile> files)
    {
        var tops = files.FindAll(f => f is { Kind: FormatKind.Keepalived, IsRefused: false, IsIncluded: false });
        var nodes = tops.FindAll(f => f.IsMain || Has(f, "vrrp_instance"));
        foreach (var file in tops.Where(f => !f.IsMain && f.Statements.Any()))
            file.IsIncluded = nodes.Contains(file) ? nodes.Exists(main => IsFragmentOf(file, main)) : nodes.Count > 0;
    }

    /// <summary>The <c>include *.conf</c> of an old copy must not make the real file its fragment.</summary>
    private static bool IsCaughtByWildcard(SourceFile file, SourceFile top, string pattern) =>
        file.Path[^1] == "keepalived.conf" && file.Path.Length == top.Path.Length && pattern.Contains('*', StringComparison.Ordinal);

    private static bool IsFragmentOf(SourceFile file, SourceFile main) =>
        main.IsMain && file.Path.Length > main.Path.Length && file.Path[^1] != main.Path[^1]
        && file.Path.AsSpan().StartsWith(main.Path.AsSpan(..^1), StringComparer.Ordinal);

    private static bool Has(SourceFile file, string keyword) => file.Statements.Any(s => s.Contains(keyword, StringComparison.Ordinal));

    /// <summary>A parameter in a pattern may stand for anything.</summary>
    private static List<string> Patterns(SourceFile file) =>
    [
        .. file.Statements.Where(s => s.Contains("include", StringComparison.Ordinal))
            .Select(s => Token.Split(s).Select(t => t.Text).SkipWhile(w => w.StartsWith('@')).ToList())
            .Where(words => words is ["include" or "includer" or "includem" or "includew" or "includeb" or "includea", _, ..])
            .Select(words =>
            string.Join('/', words[1].Split('/').Select(part => part.Split('$') is [var start, _, ..] ? start + "*" : part))),
    ];
}
