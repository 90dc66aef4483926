using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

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
        [{ State: not Notice.Event }, ..] when Notices.Count == Lines.Count => Incident(),
        _ => Shortened(Lines, MostLines).Concat(Notices.Take(1).Select(n => n.Link)),
    });

    /// <summary>The first line. That of a fault also says where its group went, because many read no further.</summary>
    public string Subject()
    {
        if (Notices is not [{ State: Notice.Firing } fault, ..] || Notices.FirstOrDefault(IsMove) is not { } move)
            return Lines[0];
        return (fault with { Summary = Sentences([fault.Summary, move.Summary]) }).Headline();
    }

    /// <summary>A message that ends with a program's output has no full stop of its own.</summary>
    internal static string Sentences(IEnumerable<string> messages) =>
        messages.Aggregate((text, next) => text.EndsWith('.') ? $"{text} {next}" : $"{text}. {next}");

    internal static IEnumerable<string> Shortened(IReadOnlyList<string> lines, int most) =>
        lines.Count <= most ? lines : lines.Take(most).Append(FormattableString.Invariant($"and {lines.Count - most} more"));

    private static string[] Cause(Notice notice) => notice.Cause is { } cause ? ["Cause: " + cause.ReplaceLineEndings(" ")] : [];

    private static bool IsMove(Notice notice) => notice.To is not null;

    /// <summary>The fault, then the moves that it caused, then the rest.</summary>
    private List<string> Incident()
    {
        var others = Lines.Zip(Notices).Skip(1).ToLookup(one => IsMove(one.Second), one => Brief(one.First, one.Second));
        List<string> text = [Lines[0], .. Cause(Notices[0]), .. Details(Notices[0]), .. Shortened([.. others[true]], MostLines)];
        if (others[false].Any())
            text.AddRange(["Also:", .. Shortened([.. others[false]], MostLines)]);
        return text;
    }

    /// <summary>An outage keeps its downtime, and a move its link too.</summary>
    private static string Brief(string line, Notice notice)
    {
        if (IsMove(notice))
            return string.Join('\n', Details(notice).Prepend(line));
        return notice.DowntimeMs is { } ms ? $"{line} {Downtime(notice, ms)}" : line;
    }

    private static string Downtime(Notice notice, long ms)
    {
        var time = Duration(TimeSpan.FromMilliseconds(ms));
        return notice switch
        {
            { DowntimeBound: DowntimeBounds.AtMost } => $"Downtime: at most {time}",
            { DowntimeBound: DowntimeBounds.AtLeast } => $"Downtime: at least {time}",
            { DowntimeMeasured: true } => $"Downtime: {time}, measured",
            { DowntimeMeasured: false } => $"Downtime: {time}, estimated",
            _ => $"Downtime: {time}",
        };
    }

    private static IEnumerable<string> Details(Notice notice)
    {
        if (notice.DowntimeMs is { } ms)
            yield return Downtime(notice, ms);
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
