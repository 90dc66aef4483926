using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary><c>--since</c> of the lists that go back in time.</summary>
internal static class SinceFlag
{
    /// <summary>A portal's largest page.</summary>
    public const int MostRows = 1_000;

    public static readonly Option<DateTimeOffset?> Option = new("--since")
    {
        Description = "Only from this time on, such as 12h, 2d, 22:00 or \"2027-01-04 22:00\". The default limit is then 1000.",
        HelpName = "time",
        CustomParser = Parse,
    };

    private const int MostDays = 36_500;

    private static readonly string[] Dates = ["yyyy-MM-dd", "yyyy-MM-dd H:mm", "yyyy-MM-dd H:mm:ss", "yyyy-MM-ddTHH:mm:ss.FFFFFFFK"];
    private static readonly string[] TimesOfDay = ["H:mm", "H:mm:ss"];

    /// <summary>Times without an offset are local, like those that the lists print. A time of day is its latest occurrence.</summary>
    /// <returns>Null: the text is no time.</returns>
    public static DateTimeOffset? Read(string text, DateTimeOffset now)
    {
        if (DateTimeOffset.TryParseExact(text, Dates, CultureInfo.InvariantCulture, DateTimeStyles.AssumeLocal, out var date))
            return date;
        if (TimeOnly.TryParseExact(text, TimesOfDay, CultureInfo.InvariantCulture, DateTimeStyles.None, out var timeOfDay))
        {
            var today = now.LocalDateTime.Date + timeOfDay.ToTimeSpan();
            return new DateTimeOffset(today <= now.LocalDateTime ? today : today.AddDays(-1));
        }

        if (text.EndsWith('d') && int.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var days))
            return days <= MostDays ? now.AddDays(-days) : null;
        var ms = FieldAdvice.Duration(text, "sinceMs");
        return ms <= TimeSpan.FromDays(MostDays).TotalMilliseconds ? now.AddMilliseconds(-ms.Value) : null;
    }

    /// <param name="given">The value of <c>--limit</c>.</param>
    public static int Limit(ParseResult parsed, int? given, int usual) => given ?? (parsed.GetValue(Option) is null ? usual : MostRows);

    /// <summary>A list that is cut must not pass for all that happened since then.</summary>
    public static void NoteIfCut(ParseResult parsed, int rows, int limit)
    {
        if (parsed.GetValue(Option) is not null && rows >= limit)
            Terminal.Note($"These are only the latest {limit} since that time.");
    }

    private static DateTimeOffset? Parse(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        var time = Read(text, TimeProvider.System.GetUtcNow());
        if (time is null)
            result.AddError($"--since takes a time such as 30m, 12h, 2d, 22:00 or \"2027-01-04 22:00\", not '{text}'.");
        return time;
    }
}
