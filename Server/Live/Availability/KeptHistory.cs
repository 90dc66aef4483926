using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Ranges within the time for which the portal keeps availability and incidents. The database wants them in UTC.</summary>
internal static class KeptHistory
{
    private static readonly TimeSpan Usual = TimeSpan.FromDays(ClusterAvailability.Days);

    public static TimeRange All(DateTimeOffset now) => new(now.AddDays(-ClusterAvailability.KeptDays), now);

    public static TimeRange LastDays(DateTimeOffset now) => Between(from: null, to: null, now);

    /// <param name="from">Null: 30 days before the end.</param>
    /// <param name="to">Null: now.</param>
    public static TimeRange Between(DateTimeOffset? from, DateTimeOffset? to, DateTimeOffset now)
    {
        var kept = All(now);
        var end = Nearest(to ?? now, kept);
        return new(Nearest(from ?? end - Usual, kept with { To = end }), end);
    }

    /// <summary>With a month more on each side, so that an incident which reaches into the range is read whole.</summary>
    public static TimeRange Around(TimeRange range, DateTimeOffset now)
    {
        var inner = Between(range.From, range.To, now);
        return Between(inner.From - Usual, inner.To + Usual, now);
    }

    public static Answer<T> Backwards<T>() => Answers.Invalid<T>("/from", "out-of-range", $"from must not be later than to.");

    private static DateTimeOffset Nearest(DateTimeOffset at, TimeRange range) =>
        new(Math.Clamp(at.UtcTicks, range.From.UtcTicks, range.To.UtcTicks), TimeSpan.Zero);
}
