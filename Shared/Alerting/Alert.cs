using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>One message.</summary>
public sealed record Alert(string Cluster, DateTimeOffset At, IReadOnlyList<string> Lines)
{
    public const int MostNotices = 500;

    private const int MostLines = 50;

    /// <value>One for each line, unless the message is plain text, such as the mail server's test.</value>
    public IReadOnlyList<Notice> Notices { get; init; } = [];

    private Func<string, string> Translate { get; init; } = english => english;

    public static Alert Of(string cluster, DateTimeOffset at, IReadOnlyList<Notice> notices) =>
        new(cluster, at, [.. notices.Select(notice => notice.Headline())]) { Notices = notices };

    public Alert InChinese(IAlertWording words) =>
        this with { Notices = [.. Notices.Select(notice => notice.Chinese ?? notice)], Translate = words.Chinese.Translate };

    /// <summary>For people. Chat services cut long messages, so of several lines only the first has all its details.</summary>
    public string Text() => string.Join('\n', Notices switch
    {
        _ when Notices.Count != Lines.Count => Listed(Lines),
        [_] or [{ State: not Notice.Event }, ..] => Incident(),
        _ => Listed([.. Notices.Select(OnOneLine)]),
    });

    /// <summary>The first line. That of a fault also says where its group went, because many read no further.</summary>
    public string Subject()
    {
        if (Notices.Count != Lines.Count)
            return Lines[0];
        var first = RootFirst(Notices[0]);
        if (first.State != Notice.Firing || Notices.FirstOrDefault(IsMove) is not { } move)
            return Headline(first);
        return Headline(first with { Summary = Sentences([first.Summary, move.Summary]) });
    }

    /// <summary>A message that ends with a program's output has no full stop of its own.</summary>
    internal static string Sentences(IEnumerable<string> messages) => Sentence.Text(Paragraph.Of(messages));

    internal static IEnumerable<string> Shortened(IReadOnlyList<string> lines, int most) =>
        lines.Count <= most ? lines : lines.Take(most).Append(Sentence.Text($"and {lines.Count - most} more"));

    private static bool IsMove(Notice notice) => notice.To is not null;

    private static Sentence Downtime(Notice notice, long ms)
    {
        var time = Duration(TimeSpan.FromMilliseconds(ms));
        var low = Duration(TimeSpan.FromMilliseconds(notice.DowntimeLowMs ?? 0));
        return notice switch
        {
            { DowntimeBound: DowntimeBounds.AtMost } when low == time => $"Downtime: {time}",
            { DowntimeBound: DowntimeBounds.AtMost, DowntimeLowMs: > 0 } => $"Downtime: {low} to {time}",
            { DowntimeBound: DowntimeBounds.AtMost } => (Sentence)$"Downtime: at most {time}",
            { DowntimeBound: DowntimeBounds.AtLeast } => $"Downtime: at least {time}",
            { DowntimeMeasured: true } => $"Downtime: {time}, measured",
            { DowntimeMeasured: false } => $"Downtime: {time}, estimated",
            _ => $"Downtime: {time}",
        };
    }

    private static string Duration(TimeSpan time) => time.TotalSeconds switch
    {
        < 1 => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0} ms"),
        < 120 => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.#} s"),
        < 7_200 => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0} min"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{time.TotalHours:0.#} h"),
    };

    private static Notice RootFirst(Notice notice)
    {
        if (notice is not { State: Notice.Firing, Root: { } root })
            return notice;
        return notice with { Summary = Sentences([root, notice.Summary]), Cause = notice.Cause == root ? null : notice.Cause };
    }

    private string Say(Sentence words) => Translate(Sentence.Text(words));

    private string Headline(Notice notice) => Translate(notice.Headline());

    private IEnumerable<string> Fitted(IReadOnlyList<string> lines) =>
        Shortened(lines, MostLines).Select((line, i) => i < MostLines ? line : Translate(line));

    private IEnumerable<string> Listed(IReadOnlyList<string> lines) =>
        Fitted(lines).Concat(Notices.Take(1).Select(first => first.Link).OfType<string>());

    /// <summary>The fault, then the moves that it caused, then the rest.</summary>
    private List<string> Incident()
    {
        var first = RootFirst(Notices[0]);
        var others = Notices.Skip(1).ToLookup(IsMove, Brief);
        List<string> text = [Headline(first)];
        if (first.Cause is { } cause)
            text.Add(Say($"Cause: {cause.ReplaceLineEndings(" ")}"));
        text.AddRange([.. Details(first), .. Fitted([.. others[true]])]);
        if (others[false].Any())
            text.AddRange([Say($"Also:"), .. Fitted([.. others[false]])]);
        return text;
    }

    /// <summary>A move keeps its link.</summary>
    private string Brief(Notice notice) =>
        IsMove(notice) ? string.Join('\n', Details(notice).Prepend(Headline(notice))) : OnOneLine(notice);

    private string OnOneLine(Notice notice)
    {
        List<string> parts = [Headline(notice)];
        if (IsMove(notice) && notice.Cause is { } cause)
            parts.Add(Say($"Cause: {cause.ReplaceLineEndings(" ")}") + ";");
        if (notice.DowntimeMs is { } ms)
            parts.Add(Say(Downtime(notice, ms)));
        return string.Join(' ', parts).TrimEnd(';');
    }

    private IEnumerable<string> Details(Notice notice)
    {
        if (notice.DowntimeMs is { } ms)
            yield return Say(Downtime(notice, ms));
        else if (notice.EndedAt is { } end)
            yield return Say($"Lasted: {Duration(end - notice.StartedAt)}");
        if (notice.Remedy is { } remedy)
            yield return Say($"What to do: {remedy}");
        if (notice.Link is { } link)
            yield return link;
    }
}
