using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>What the portal that leads a cluster records of its status: the time that it has watched, and the facts that it adds.</summary>
internal sealed class ClusterRecorder(Guid cluster, UnsavedSpans unsaved)
{
    private readonly WatchedTime _watched = new(cluster, span => unsaved.Save([span]));
    private ExpectedService _expected = new();
    private StatusOutages _status = new();
    private ReportedFacts _reported = new();
    private WatchedTableFacts _tables = new();
    private WatchedCauses _causes = new();
    private DateTimeOffset? _lookedAt;

    /// <summary>Call it once a second, and store the facts before the next call.</summary>
    /// <param name="reportedAt">The newest report or confirmation of any node or probe.</param>
    public List<StatusFact> Look(
        ClusterView view, ClusterHistory history, FirstStarts starts, DateTimeOffset reportedAt, DateTimeOffset now)
    {
        if (now < _lookedAt || now - _lookedAt > Freshness.ReportBound)
            Pause();
        _lookedAt = now;
        var counted = _expected.In(view, starts, now);
        _watched.Look(counted, reportedAt, now);
        var record = history.Record;
        var reported = _reported.Look(view, record, now);
        return
        [
            .. reported, .. _causes.Look(view, reported, now), .. _tables.Look(view, record, now),
            .. _status.Look(view, counted, record.Present, now),
        ];
    }

    /// <summary>This portal stops watching, so what it has seen says nothing about the time until its next look.</summary>
    public void Pause()
    {
        if (_lookedAt is null)
            return;
        _lookedAt = null;
        _watched.Pause();
        _expected = new();
        _status = new();
        _reported = new();
        _tables = new();
        _causes = new();
    }
}
