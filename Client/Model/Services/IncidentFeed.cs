using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Services;

/// <summary>A page's copy of some incidents. It is read again when the status shows a move or a gap, and otherwise rarely.</summary>
public sealed class IncidentFeed
{
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(15);

    /// <summary>The portal has stored a gap by then.</summary>
    private static readonly TimeSpan Stored = TimeSpan.FromSeconds(5);

    private (string Cluster, IncidentQuery Query)? _asked;
    private (long? Event, int Down) _signs;
    private DateTimeOffset _due;
    private DateTimeOffset _settledAt;

    /// <value>Null until the first answer, and after an error.</value>
    public IncidentPage? Page { get; private set; }

    public bool HasFailed { get; private set; }

    public async Task FollowAsync(IPortal portal, ClusterView view, IncidentQuery query, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(portal);
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(query);
        if (view.Status.PortalTrouble == Codes.DatabaseAway)
        {
            (Page, HasFailed, _asked) = (null, true, null);
            return;
        }

        var question = (view.Status.Cluster.Name, query);
        var signs = (view.Status.RecentEvents.FirstOrDefault(e => e.Kind is EventKind.GroupStarted or EventKind.ClientGapEnded)?.Id,
            view.Clients.Count(one => one.State == ServedState.NotServed));
        if (signs != _signs)
            (_signs, _settledAt, _due) = (signs, now + Stored, _due < now + Stored ? _due : now + Stored);
        if (_asked == question && now < _due)
            return;
        (_asked, _due) = (question, now + (now < _settledAt + Stored ? Stored / 2 : ReadEvery));
        var answer = await portal.Incidents(question.Name, query);
        if (_asked == question) // or else a newer question has overtaken it
            (Page, HasFailed) = (answer.Value, answer.Error is not null);
    }
}
