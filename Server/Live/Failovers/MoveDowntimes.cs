using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>Gives each move the downtime of the outage that it ended. A move has none of its own.</summary>
/// <param name="stored">For moves whose facts are no longer held, or that are older than facts.</param>
internal sealed class MoveDowntimes(OutageRecord record, IEnumerable<AvailabilitySpan> stored)
{
    /// <summary>An agent tells a start and its fact together. If that fact is lost, the portal tells it a little later.</summary>
    private const long TogetherMicroseconds = 10_000_000;

    private readonly ILookup<(long? Failover, string Subject), AvailabilitySpan> _stored =
        stored.ToLookup(span => (span.FailoverId, span.Subject));

    /// <summary>The fact that tells the same as a group's start; null if none has arrived.</summary>
    public Fact? ArrivalOf(Scene scene)
    {
        if (scene.Started is not { } started)
            return null;
        var arrivals = record.FactsOf(Subjects.Group(scene.Group.Name)).Where(fact => fact.IsArrival && fact.Key.Node == started.Node);
        return arrivals.Where(fact => Distance(fact) < TogetherMicroseconds).MinBy(Distance);

        double Distance(Fact fact) => Math.Abs((double)fact.Order - started.Order);
    }

    /// <summary>The facts of a start may still be on their way.</summary>
    public bool MayFollow(Scene scene) =>
        scene.Trouble.Cause != OrderCause.FirstStart && record.FactsOf(Subjects.Group(scene.Group.Name)).Any();

    public FailoverStory AddTo(FailoverStory story, Scene scene)
    {
        if (story.ClientGapMs is { } measured)
            return DowntimeRange.Measured(measured).AddTo(story);
        if (scene.Departure.Events.Exists(e => e.Is(EventKind.MigrationDone, "group", scene.Group.Name)))
            return story; // only the hypervisor knows for how long the machine was paused
        if (ArrivalOf(scene) is { } arrival && record.Of(scene.Group).FirstOrDefault(one => one.Facts.Contains(arrival)) is { } outage)
            return outage.Lasts ? story : outage.Downtime.AddTo(story);
        return _stored[(story.Id, Subjects.Group(story.Group))].FirstOrDefault() is { } span ? AsStored(story, span) : story;
    }

    private static FailoverStory AsStored(FailoverStory story, AvailabilitySpan span)
    {
        if (span.Range is { } range)
            return range.AddTo(story);
        var isKnown = span.IsMeasured || span.Length > TimeSpan.Zero;
        return isKnown ? story with { DowntimeMs = span.Length.TotalMilliseconds, DowntimeBound = span.DowntimeBound } : story;
    }
}
