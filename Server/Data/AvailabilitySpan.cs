using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Data;

/// <summary>A time for which a group's VIPs or a service were in one state. Spans may overlap, and then an outage counts.</summary>
/// <param name="Subject">Such as <c>group:web</c> or <c>service:http</c>.</param>
/// <param name="Id">When a portal began to see it, in microseconds; negative for an outage that events or facts show.</param>
public sealed record AvailabilitySpan(Guid ClusterId, string Subject, long Id, ServedState State, DateTimeOffset From, DateTimeOffset To)
{
    /// <value>The state still held when the span was written.</value>
    public bool IsOpen { get; init; }

    /// <value>Null unless it is an outage.</value>
    public OutageCause? Cause { get; init; }

    /// <value>A probe timed it. A move's span without length lost nothing if so; otherwise its downtime is unknown.</value>
    public bool IsMeasured { get; init; }

    /// <value>at-most or at-least if its length is only this bound of the downtime; otherwise null.</value>
    public string? DowntimeBound { get; init; }

    /// <value>How much of an outage is unknown time, and not certainly down time; null before 0.7.0.</value>
    public long? UnknownMs { get; init; }

    /// <value>The <see cref="FailoverStory.Id"/> of a move; null before 0.5.0.</value>
    public long? FailoverId { get; init; }

    /// <value>Of a move that has just been told. <see cref="TimelineStore"/> keeps it, so a span that was read has none.</value>
    public FailoverStory? Timeline { get; init; }

    public bool IsFromEvents => Id < 0;

    public TimeSpan Length => To - From;

    public (SubjectKind Kind, string Name) KindAndName => Subjects.Parse(Subject);

    /// <value>Null unless it is an outage that facts show.</value>
    internal DowntimeRange? Range
    {
        get
        {
            if (UnknownMs is not { } unknown)
                return null;
            var ms = (long)Math.Round(Length.TotalMilliseconds);
            return new(Math.Max(0, ms - unknown), DowntimeBound == DowntimeBounds.AtLeast ? null : ms, IsMeasured);
        }
    }
}
