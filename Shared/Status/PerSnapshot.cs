using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// What follows from a snapshot and from which of its reports are still fresh is worked out once, however many dashboards look at it.
/// It goes with its snapshot.
/// </summary>
/// <param name="tell">Must take nothing else from the time than freshness.</param>
public sealed class PerSnapshot<T>(Func<ClusterStatus, DateTimeOffset, T> tell)
    where T : class
{
    private readonly ConditionalWeakTable<ClusterStatus, Answer> _told = [];

    public T Of(ClusterStatus status, DateTimeOffset now)
    {
        var fresh = FreshCount(status, now);
        if (_told.TryGetValue(status, out var known) && known.Fresh == fresh)
            return known.Value;
        var told = tell(status, now);
        _told.AddOrUpdate(status, new Answer(fresh, told));
        return told;
    }

    internal void Set(ClusterStatus status, DateTimeOffset now, T value) => _told.AddOrUpdate(status, new(FreshCount(status, now), value));

    /// <summary>Within one snapshot reports only grow old, so their number says which are fresh.</summary>
    private static int FreshCount(ClusterStatus status, DateTimeOffset now) => status.Nodes.Count(n => Freshness.IsFresh(n, now));

    private sealed record Answer(int Fresh, T Value);
}
