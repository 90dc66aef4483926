using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Records for which time the portal has watched each group and service, and whether tests verified it. Outages are laid over that.
/// A span ends with the last report, so the time of a portal that stalls or dies, or of nodes that fall silent, is in none.
/// </summary>
/// <param name="save">Gets a span when it begins and ends, and in between at growing intervals.</param>
internal sealed class WatchedTime(Guid cluster, Action<AvailabilitySpan> save)
{
    public static readonly TimeSpan SavedEvery = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, AvailabilitySpan> _open = new(StringComparer.Ordinal);
    private IReadOnlyList<ClientOutcome>? _followed;
    private DateTimeOffset _until;

    /// <summary>A span that grows is written again when it has doubled, and at least once a minute.</summary>
    public static bool IsDue(AvailabilitySpan saved, DateTimeOffset until)
    {
        var unsaved = until - saved.To;
        return unsaved > TimeSpan.Zero && (unsaved >= SavedEvery || unsaved >= saved.Length);
    }

    /// <param name="outcomes">Those that count now. The same instance: nothing has changed.</param>
    /// <param name="reportedAt">The newest report or confirmation of any node or probe.</param>
    public void Look(IReadOnlyList<ClientOutcome> outcomes, DateTimeOffset reportedAt, DateTimeOffset now)
    {
        var at = reportedAt < now ? reportedAt : now;
        if (!ReferenceEquals(outcomes, _followed))
            Follow(outcomes, at, now);
        _until = at;
        foreach (var span in _open.Values.Where(open => IsDue(open, at)).ToList())
            Keep(span with { To = at });
    }

    /// <summary>This portal stops watching.</summary>
    public void Pause()
    {
        foreach (var subject in _open.Keys.ToList())
            Close(subject);
        _followed = null;
    }

    private void Follow(IReadOnlyList<ClientOutcome> outcomes, DateTimeOffset at, DateTimeOffset now)
    {
        _followed = outcomes;
        var states = outcomes.ToDictionary(one => Subjects.Of(one.Subject), StateOf, StringComparer.Ordinal);
        var ended = _open.Values.Where(open => !states.TryGetValue(open.Subject, out var state) || state != open.State).ToList();
        ended.ForEach(span => Close(span.Subject));
        foreach (var (subject, state) in states.Where(one => !_open.ContainsKey(one.Key)))
            Keep(new(cluster, subject, Microseconds.Since1970(now), state, at, at) { IsOpen = true });

        static ServedState StateOf(ClientOutcome one) => one.State == ServedState.Served ? ServedState.Served : ServedState.Unverified;
    }

    private void Keep(AvailabilitySpan span)
    {
        _open[span.Subject] = span;
        save(span);
    }

    private void Close(string subject)
    {
        _open.Remove(subject, out var open);
        save(open! with { To = _until > open.To ? _until : open.To, IsOpen = false });
    }
}
