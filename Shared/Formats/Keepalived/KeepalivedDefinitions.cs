namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The parameters of one node's configuration: <c>$NAME=value</c>, used as <c>$NAME</c> or <c>${NAME}</c>.</summary>
internal sealed class KeepalivedDefinitions
{
    private readonly Dictionary<string, IReadOnlyList<KeepalivedLine>> _values = new(StringComparer.Ordinal);

    /// <summary>The name that a line defines; null if it is no definition.</summary>
    public static string? Defined(string text) =>
        text is ['$', ..] && NameLength(text, 1) is > 0 and var length && text.AsSpan(length + 1) is ['=', ..]
            ? text.Substring(1, length)
            : null;

    public void Set(string name, params IReadOnlyList<KeepalivedLine> lines) => _values[name] = lines;

    /// <summary>The first use of a defined parameter. One of several lines counts only at the end of the text.</summary>
    public (int Start, int End, IReadOnlyList<KeepalivedLine> Value)? FirstUse(KeepalivedLine line)
    {
        var text = line.Text;
        for (var at = text.IndexOf('$', StringComparison.Ordinal); at >= 0; at = text.IndexOf('$', at + 1))
        {
            var braces = text.AsSpan(at + 1) is ['{', ..];
            var start = at + (braces ? 2 : 1);
            var end = start + NameLength(text, start);
            var after = braces ? end + 1 : end;
            if ((braces && text.AsSpan(end) is not ['}', ..]) || !_values.TryGetValue(text[start..end], out var value)
                || (value.Count > 1 && after < text.Length))
            {
                continue;
            }

            if (!braces && text.AsSpan(end) is not ([] or [' ' or '\t' or ',' or ')', ..]))
                line.Source.Warning(line.ColumnOf(at),
                    $"keepalived replaces a parameter here only if it is in braces. The import replaces it.");
            return (at, after, value);
        }

        return null;
    }

    private static int NameLength(string text, int start)
    {
        var end = start;
        while (end < text.Length && (char.IsAsciiLetter(text[end]) || text[end] == '_' || (end > start && char.IsAsciiDigit(text[end]))))
            end++;
        return end - start;
    }
}
