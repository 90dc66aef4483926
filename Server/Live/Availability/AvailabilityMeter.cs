using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Turns looks at one cluster, a second apart, into spans. A span ends with the last report that showed its state, so the time of a
/// portal that stalls or dies, or of nodes that fall silent, is in none.
/// </summary>
/// <param name="save">Gets a span when it begins and ends, and in between at growing intervals.</param>
internal sealed class AvailabilityMeter(Guid cluster, Action<AvailabilitySpan> save)
{
    public static readonly TimeSpan SavedEvery = TimeSpan.FromMinutes(1);

    private const int MostCauses = 3;

    /// <summary>A group or service that was just added or enabled may take this long to serve before that is an outage.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (AvailabilitySpan Saved, int Causes)> _open = new(StringComparer.Ordinal);

    /// <summary>From when each subject can have an outage; null before the first look.</summary>
    private Dictionary<string, DateTimeOffset>? _expected;

    private ClusterView? _settled;
    private DateTimeOffset _lookedAt;
    private DateTimeOffset _until;

    /// <param name="reportedAt">The newest report or confirmation of any node or probe.</param>
    public void Look(ClusterView view, FirstStarts starts, DateTimeOffset reportedAt, DateTimeOffset now)
    {
        if (now < _lookedAt || now - _lookedAt > Freshness.ReportBound)
            Pause();
        var at = reportedAt < now ? reportedAt : now;
        if (!ReferenceEquals(view, _settled))
            Follow(view, starts, at, now);
        (_lookedAt, _until) = (now, at);
        foreach (var (saved, causes) in _open.Values.Where(open => IsDue(open.Saved)).ToList())
            Keep(saved with { To = at }, causes);
    }

    /// <summary>This portal stops watching.</summary>
    public void Pause()
    {
        foreach (var subject in _open.Keys.ToList())
            Close(subject, _until);
        (_settled, _expected) = (null, null);
    }

    private bool IsDue(AvailabilitySpan saved) =>
        _until - saved.To is { Ticks: > 0 } unsaved && (unsaved >= SavedEvery || unsaved >= saved.To - saved.From);

    private void Follow(ClusterView view, FirstStarts starts, DateTimeOffset at, DateTimeOffset now)
    {
        var expected = new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal);
        var problems = view.Problems.ToLookup(problem => problem.Key, StringComparer.Ordinal);
        _settled = view;
        foreach (var outcome in view.Clients.Where(outcome => starts.HasRun(outcome.Seen.Group)))
        {
            var subject = AvailabilitySpan.SubjectOf(outcome.Subject);
            var from = _expected?.GetValueOrDefault(subject, now + StartTime) ?? DateTimeOffset.MinValue;
            var runs = outcome.State != ServedState.NotServed && view.OwnerOf(outcome.Seen.Group) is not null;
            expected[subject] = from = from > now && runs ? at : from;
            if (from > now)
                _settled = null;
            else if (view.Observers.Any())
                Note(new(cluster, subject, Microseconds.Since1970(now), outcome.State, at, at) { IsOpen = true }, outcome, from, problems);
        }

        foreach (var subject in _open.Keys.Where(subject => !view.Observers.Any() || !expected.ContainsKey(subject)).ToList())
            Close(subject, _until);
        _expected = expected;
    }

    private void Note(AvailabilitySpan span, ClientOutcome outcome, DateTimeOffset expected, ILookup<string, ClusterProblem> problems)
    {
        var roots = outcome.Outage is null ? [] : Roots(outcome.Outage, problems);
        if (_open.TryGetValue(span.Subject, out var open))
        {
            if (open.Saved.State == span.State && open.Saved.Cause?.Code == outcome.Outage?.Code)
            {
                // Causes come to light one by one, and are gone before the outage ends.
                if (roots.Count > open.Causes)
                    Keep(open.Saved with { Cause = CauseOf(outcome, roots) }, roots.Count);
                return;
            }

            Close(span.Subject, open.Saved.State == span.State ? span.From : _until);
        }

        if (span.State == ServedState.NotServed)
        {
            // A group's problem may be older than the failure of this VIP.
            var since = outcome.Outage is { Code: not ProblemCode.NotServed } known ? known.Since : outcome.Seen.Since ?? span.From;

            // Observers confirm an outage late, but the part that is recorded already keeps its cause.
            var isLate = outcome.Outage?.Code == ProblemCode.NotServed && open.Saved?.State != ServedState.NotServed;
            var floor = open.Saved is null || isLate ? expected : _until;
            span = span with { From = new[] { span.From, since > floor ? since : floor }.Min(), Cause = CauseOf(outcome, roots) };
        }

        Keep(span, roots.Count);
    }

    private static List<ClusterProblem> Roots(ClusterProblem outage, ILookup<string, ClusterProblem> problems)
    {
        var (causes, known) = (new List<ClusterProblem> { outage }, new HashSet<string>(StringComparer.Ordinal));
        for (var i = 0; i < causes.Count; i++)
            causes.AddRange(causes[i].Causes.Where(known.Add).SelectMany(key => problems[key]));
        return [.. causes.Skip(1).Where(cause => cause.Causes.Count == 0).Take(MostCauses)];
    }

    private static OutageCause CauseOf(ClientOutcome outcome, List<ClusterProblem> roots) => new(
        outcome.Outage?.Code ?? ProblemCode.NotServed,
        Sentence.Text(roots.Aggregate(Sentence.Reported(outcome.Outage?.Message ?? outcome.Message),
            (said, root) => said.ToString().EndsWith('.') ? Sentence.Join([said, Sentence.Reported(root.Message)])
                : $"{said}. {root.Message}")))
    {
        MoveCause = outcome.Outage?.Data.GetValueOrDefault("cause") is { } cause
            and not (OrderCause.FirstStart or OrderCause.Stopped or OrderCause.Duplicate) ? cause : null,
    };

    private void Keep(AvailabilitySpan span, int causes)
    {
        _open[span.Subject] = (span, causes);
        save(span);
    }

    private void Close(string subject, DateTimeOffset at)
    {
        _open.Remove(subject, out var open);
        save(open.Saved with { To = at > open.Saved.To ? at : open.Saved.To, IsOpen = false });
    }
}
