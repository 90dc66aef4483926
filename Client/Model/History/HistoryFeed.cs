using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.History;

/// <summary>A page's copy of the history. It is read again when the status shows a move or a gap, and otherwise rarely.</summary>
public sealed class HistoryFeed
{
    private static readonly TimeSpan Rarely = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(3);

    /// <summary>The portal has stored a gap by then.</summary>
    private static readonly TimeSpan Stored = TimeSpan.FromSeconds(10);

    private Question? _asked;
    private DateTimeOffset _askedAt;
    private (long? Event, int Down) _signs;
    private DateTimeOffset _settledAt;

    /// <value>Null until the first answer, and after an error.</value>
    public HistoryReport? Report { get; private set; }

    public bool HasFailed { get; private set; }

    public async Task FollowAsync(IPortal portal, ClusterView view, HistoryRange range, IncidentFilter filter, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(view);
        if (view.Status.PortalTrouble == Codes.DatabaseAway)
        {
            _asked = null;
            Take(null);
            return;
        }

        NoteGaps(view, now);
        var newest = view.Status.Failovers is [var first, ..] ? first : null;
        var question = new Question(range, filter, newest?.Id, newest?.DowntimeMs);
        var pause = now < _settledAt ? Often : Rarely;
        if (question == _asked && now - _askedAt < pause)
            return;

        _asked = question;
        _askedAt = now;
        var answer = await HistoryReport.ReadAsync(portal, view.Status, range, filter, now);
        if (question == _asked) // or else a newer question has overtaken it
            Take(answer.Value);
    }

    private void Take(HistoryReport? report)
    {
        Report = report;
        HasFailed = report is null;
    }

    private void NoteGaps(ClusterView view, DateTimeOffset now)
    {
        var ended = view.Status.RecentEvents.FirstOrDefault(e => e.Kind is EventKind.GroupStarted or EventKind.ClientGapEnded);
        var signs = (ended?.Id, view.Clients.Count(one => one.State == ServedState.NotServed));
        if (signs != _signs)
            _settledAt = now + Stored;
        _signs = signs;
    }

    /// <summary>The newest failover is part of it, so that the list never shows another downtime than the headline.</summary>
    private sealed record Question(HistoryRange Range, IncidentFilter Filter, long? Failover, double? DowntimeMs);
}
