using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.History;

/// <summary>A page's copy of the history. It is read again when its <see cref="HistoryStamp"/> changes.</summary>
public sealed class HistoryFeed
{
    private Question? _asked;

    /// <value>Null until the first answer, and after an error.</value>
    public HistoryReport? Report { get; private set; }

    public bool HasFailed { get; private set; }

    public async Task FollowAsync(IPortal portal, ClusterView view, HistoryRange range, IncidentFilter filter, DateTimeOffset now)
    {
        if (view.Status.PortalTrouble == Codes.DatabaseAway)
        {
            _asked = null;
            Take(null);
            return;
        }

        var question = new Question(range, filter, HistoryStamp.Of(view, now));
        if (question == _asked)
            return;

        _asked = question;
        var answer = await HistoryReport.ReadAsync(portal, view.Status, range, filter, now);
        if (question == _asked) // or else a newer question has overtaken it
            Take(answer.Value);
    }

    private void Take(HistoryReport? report)
    {
        Report = report;
        HasFailed = report is null;
    }

    private sealed record Question(HistoryRange Range, IncidentFilter Filter, HistoryStamp Stamp);
}
