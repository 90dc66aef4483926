using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Selects the groups and services whose state counts: not those that have never run, or that are only just starting.</summary>
internal sealed class ExpectedService
{
    /// <summary>A group or service that was just added or enabled may take this long to serve before that is an outage.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromMinutes(1);

    /// <summary>From when each subject counts; null before the first look, at which all do.</summary>
    private Dictionary<(SubjectKind, string), DateTimeOffset>? _countsFrom;

    private ClusterView? _settled;
    private IReadOnlyList<ClientOutcome> _counted = [];

    /// <returns>The same instance as long as nothing changes.</returns>
    public IReadOnlyList<ClientOutcome> In(ClusterView view, FirstStarts starts, DateTimeOffset now)
    {
        if (ReferenceEquals(view, _settled))
            return _counted;
        var started = view.Clients.Where(outcome => starts.HasRun(outcome.Seen.Group)).ToList();
        var countsFrom = started.ToDictionary(outcome => outcome.Subject, outcome => CountsFrom(outcome, view, now));
        _countsFrom = countsFrom;
        _settled = countsFrom.Values.All(from => from <= now) ? view : null;
        _counted = view.Observers.Any() ? started.FindAll(outcome => countsFrom[outcome.Subject] <= now) : [];
        return _counted;
    }

    private DateTimeOffset CountsFrom(ClientOutcome outcome, ClusterView view, DateTimeOffset now)
    {
        var runs = outcome.State != ServedState.NotServed && view.OwnerOf(outcome.Seen.Group) is not null;
        return runs || _countsFrom is null ? DateTimeOffset.MinValue : _countsFrom.GetValueOrDefault(outcome.Subject, now + StartTime);
    }
}
