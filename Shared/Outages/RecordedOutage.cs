using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>One subject's down time with the unknown time that adjoins it, or a change of its holder.</summary>
/// <param name="From">The last moment at which it was served. Without a high end: the first at which it was not.</param>
/// <param name="Downtime">If it lasts: only what has ended of it.</param>
public sealed record RecordedOutage(DateTimeOffset From, DowntimeRange Downtime)
{
    /// <value>Null: it has ended. The end of time: it lasts, but the subject is only in doubt now.</value>
    public DateTimeOffset? DownSince { get; init; }

    /// <value>Null: not known.</value>
    public string? FormerHolder { get; init; }

    /// <value>Oldest first.</value>
    public IReadOnlyList<Fact> Facts { get; init; } = [];

    public IReadOnlyList<ProbedGap> Probed { get; init; } = [];

    /// <value>The last cause that the status has given; null: the status has not shown it.</value>
    public OutageCause? ShownCause => Facts.Select(StatusFact.CauseOf).LastOrDefault(cause => cause is not null);

    public bool Lasts => DownSince is not null;

    public IEnumerable<ClusterEvent> Events =>
        Facts.Select(fact => fact.Source).OfType<ClusterEvent>().Concat(Probed.Select(gap => gap.Ended));

    /// <value>The <see cref="NodeEvent.Order"/> of its oldest event, which identifies it among the subject's.</value>
    public long FirstOrder => Events.Min(e => e.Order);

    public DowntimeRange DowntimeUntil(DateTimeOffset now)
    {
        if (DownSince is not { } since)
            return Downtime;
        var lowMs = Downtime.LowMs + (long)Math.Max(0, (now - since).TotalMilliseconds);
        return new(lowMs, Downtime.HighMs is null ? null : Math.Max(lowMs, (long)(now - From).TotalMilliseconds));
    }
}
