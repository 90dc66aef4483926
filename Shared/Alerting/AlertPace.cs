namespace ClusterPortal.Shared.Alerting;

/// <summary>When a recipient gets a message: repeats wait for a summary, and failed attempts for a retry.</summary>
public static class AlertPace
{
    /// <summary>For each recipient. Beyond that, the oldest is given up.</summary>
    public const int MostWaiting = 50;

    /// <summary>Alertmanager resolves an alert that is not repeated, and forgets all of them when it restarts.</summary>
    public const int UsualRepeatSeconds = 60;

    /// <summary>What happens again within this time is a repeat, and what is told later than this is late.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    /// <summary>They span a minute, in case the refusal is a rate limit that is not recognised.</summary>
    private const int AttemptsWhenRefused = 6;

    private const int LongestPauseSeconds = 300;

    private static readonly TimeSpan LongestTrying = TimeSpan.FromHours(24);

    /// <summary>Null: the message says something new, so it goes at once, and the summary before it.</summary>
    /// <param name="summary">The repeats that wait already.</param>
    /// <param name="earlier">The recipient's other messages, with the times at which they were queued.</param>
    public static DateTimeOffset? HeldUntil(IReadOnlyList<Notice> message, IReadOnlyList<Notice> summary,
        IEnumerable<(DateTimeOffset At, IReadOnlyList<Notice> Notices)> earlier, DateTimeOffset now)
    {
        var recent = earlier.Where(one => one.At <= now && now - one.At < Window)
            .SelectMany(one => one.Notices, (one, notice) => (one.At, Topic: TopicOf(notice)))
            .ToLookup(said => said.Topic, said => said.At);
        if (summary.Count + message.Count > Alert.MostNotices || !message.All(IsRepeat))
            return null;
        return message.SelectMany(notice => recent[TopicOf(notice)]).DefaultIfEmpty(now).Max() + Window;

        bool IsRepeat(Notice notice) => notice switch
        {
            { State: Notice.Resolved } => summary.Any(start => start.Id == notice.Id),
            { Severity: Notice.Critical } or { Kind: Notice.Test } => false,
            _ => recent.Contains(TopicOf(notice)),
        };
    }

    /// <summary>Each event is a message, except that the late ones share theirs.</summary>
    public static IEnumerable<Notice[]> Messages(IEnumerable<Notice> events, DateTimeOffset now)
    {
        var isLate = events.ToLookup(notice => now - notice.StartedAt > Window);
        return isLate[true].OrderBy(notice => notice.StartedAt).Chunk(Alert.MostNotices).Concat(isLate[false].Chunk(1));
    }

    /// <summary>Null: the message is given up.</summary>
    /// <param name="attempts">With the one that has just failed.</param>
    /// <param name="age">Since the message was queued.</param>
    public static TimeSpan? RetryAfter(int attempts, bool isRefused, TimeSpan age)
    {
        var givesUp = isRefused ? attempts >= AttemptsWhenRefused : age > LongestTrying;
        return givesUp ? null : TimeSpan.FromSeconds(Math.Min(Math.Pow(2, attempts), LongestPauseSeconds));
    }

    private static (string State, string Kind, string Severity, string Subject, string? Item, string? From, string? To) TopicOf(
        Notice one) => (one.State, one.Kind, one.Severity, one.Subject, one.Item, one.From, one.To);
}
