using System.Globalization;
using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Alerts;

/// <summary>One message.</summary>
public sealed record Alert(string Cluster, DateTimeOffset At, IReadOnlyList<string> Lines)
{
    /// <value>One for each line, except for lines that a portal before 0.3.0 queued.</value>
    public IReadOnlyList<Notice> Notices { get; init; } = [];

    /// <summary>For people. Chat services cut long messages, so one with several lines leaves the details to its link.</summary>
    public string Text() => string.Join('\n', Lines.Concat(Notices is [var only] ? Details(only) : Notices.Take(1).Select(n => n.Link)));

    private static IEnumerable<string> Details(Notice notice)
    {
        if (notice.Cause is { } cause)
            yield return "Cause: " + cause.ReplaceLineEndings(" ");
        if (notice.DowntimeMs is { } downtime)
            yield return "Downtime: " + Duration(TimeSpan.FromMilliseconds(downtime));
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
