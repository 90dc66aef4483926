using System.Globalization;
using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Alerts;

/// <summary>One message.</summary>
public sealed record Alert(string Cluster, DateTimeOffset At, IReadOnlyList<string> Lines)
{
    private const int MostLines = 50;

    /// <value>One for each line, except for lines that a portal before 0.3.0 queued.</value>
    public IReadOnlyList<Notice> Notices { get; init; } = [];

    /// <summary>For people. Chat services cut long messages, so of several lines only the first has all its details.</summary>
    public string Text() => string.Join('\n', Notices switch
    {
        [var only] => [.. Lines, .. Cause(only), .. Details(only)],
        [{ State: not Notice.Event } first, ..] when Notices.Count == Lines.Count =>
            [.. Cause(first), Lines[0], .. Details(first), "Also:", .. Shortened([.. Lines.Zip(Notices, Brief).Skip(1)], MostLines)],
        _ => Shortened(Lines, MostLines).Concat(Notices.Take(1).Select(n => n.Link)),
    });

    internal static IEnumerable<string> Shortened(IReadOnlyList<string> lines, int most) =>
        lines.Count <= most ? lines : lines.Take(most).Append(FormattableString.Invariant($"and {lines.Count - most} more"));

    private static string[] Cause(Notice notice) => notice.Cause is { } cause ? ["Cause: " + cause.ReplaceLineEndings(" ")] : [];

    /// <summary>A move keeps its downtime and its link.</summary>
    private static string Brief(string line, Notice notice) =>
        notice.To is null ? line : string.Join('\n', Details(notice).Prepend(line));

    private static IEnumerable<string> Details(Notice notice)
    {
        var basis = notice.DowntimeMeasured switch { true => ", measured", false => ", estimated", null => "" };
        if (notice.DowntimeMs is { } downtime)
            yield return "Downtime: " + Duration(TimeSpan.FromMilliseconds(downtime)) + basis;
        else if (notice.EndedAt is { } end)
            yield return "Lasted: " + Duration(end - notice.StartedAt);
        if (notice.Remedy is { } remedy)
            yield return "What to do: " + remedy;
        yield return notice.Link;
    }

    private static string Duration(TimeSpan time) => time.TotalSeconds switch
    {
        < 1 => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0} ms"),
        < 120 => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.#} s"),
        < 7_200 => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0} min"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{time.TotalHours:0.#} h"),
    };
}
