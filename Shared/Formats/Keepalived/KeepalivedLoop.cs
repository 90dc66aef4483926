using System.Globalization;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>A <c>~SEQ</c>, <c>~SEQx</c> or <c>~LST</c>: the rest of its line is read once for each round.</summary>
/// <param name="Rounds">The values of the variables in each round, produced on demand.</param>
internal sealed record KeepalivedLoop(string[] Variables, IEnumerable<string[]> Rounds)
{
    /// <summary>Null if it is malformed.</summary>
    /// <param name="arguments">What stands between the parentheses.</param>
    public static KeepalivedLoop? Parse(string keyword, string arguments) => keyword switch
    {
        "~SEQ" or "~SEQx" => Sequence(Items(arguments), hexadecimal: keyword == "~SEQx"),
        "~LST" => List(arguments.Trim()),
        _ => null,
    };

    private static string[] Items(string text) => text.Split(',', StringSplitOptions.TrimEntries);

    private static KeepalivedLoop? List(string arguments)
    {
        string[][] tuples = arguments.StartsWith('{')
            ? [.. arguments.Split('{').Skip(1).Select(tuple => Items(tuple.Split('}')[0]))]
            : [.. Items(arguments).Select(item => new[] { item })];
        return tuples.Length > 1 && tuples.All(tuple => tuple.Length <= tuples[0].Length) ? new(tuples[0], tuples[1..]) : null;
    }

    private static KeepalivedLoop? Sequence(string[] items, bool hexadecimal)
    {
        var (first, step, last) = items.Skip(1).Select(KeepalivedValues.Integer).ToArray() switch
        {
            [{ } end] => (end < 0 ? -1L : 1L, end < 1 ? -1L : 1L, end),
            [{ } start, { } end] => (start, start <= end ? 1L : -1L, end),
            [{ } start, { } by, { } end] => (start, by, end),
            _ => (0L, 0L, 0L),
        };
        return step == 0 || Math.Sign(last - first) == -Math.Sign(step) ? null : new([items[0]], Count());

        IEnumerable<string[]> Count()
        {
            for (var value = first; step > 0 ? value <= last : value >= last; value += step)
                yield return [value.ToString(hexadecimal ? "x" : "d", CultureInfo.InvariantCulture)];
        }
    }
}
