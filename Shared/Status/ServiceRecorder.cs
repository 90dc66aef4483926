using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Adds a snapshot to the last two minutes.</summary>
public static class ServiceRecorder
{
    private const int MostGaps = 1_000;

    /// <summary>A VIP or service that is added to a running group has no clients to lose until it answers, or for this long.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromMinutes(1);

    public static RecentService With(this RecentService recent, ClusterView view)
    {
        var tested = view.Served.All.ToLookup(seen => seen.Group, StringComparer.Ordinal);
        return new(
            view.Groups.DistinctBy(group => group.Name, StringComparer.Ordinal)
                .ToDictionary(group => group.Name, group => Follow(recent, view, group, [.. tested[group.Name]]), StringComparer.Ordinal),
            [.. view.Gaps.UnionBy(recent.Gaps.Where(gap => view.Status.At - gap.To < RecentService.Length), gap => gap.Id)
                .Take(MostGaps)]);
    }

    /// <summary>The portal learns late of a failed test and of a silent node, so both count from when they began.</summary>
    private static RecentGroup Follow(RecentService recent, ClusterView view, GroupView group, List<ServedStatus> tested)
    {
        var (known, now) = (recent.Groups.GetValueOrDefault(group.Name) ?? new([], []), view.Status.At);
        var countsFrom = CountsFrom(known, tested, now);
        var counted = view.Levels.OutcomesOf(group.Name).Where(outcome => group.Owners.Count == 0 || Counts(outcome.Seen)).ToList();

        // A group's outcome is that of its worst VIP. If that is a new one, the others speak for themselves.
        if (counted.TrueForAll(outcome => outcome.Seen.Service is not null))
            counted.AddRange(tested.Where(seen => seen.Service is null && Counts(seen)).Select(seen => new ClientOutcome(seen, 1, null)));
        var level = view.Levels.Tested(group.Name, counted);
        if (level == ServiceLevel.EstimatedDown && group.Owners.Count == 0 && known.Owners is [] or [(_, "")])
            level = ServiceLevel.Unmeasured; // the group has yet to start, or its owner to connect to this portal
        var since = level == ServiceLevel.Down ? view.Levels.FailsSince(group.Name)
            : view.Observers.Any() ? null : LastReport(view, known);
        var owners = known.Owners is [.., var last] && !view.IsReporting(last.Value)
            && view.Status.Nodes.FirstOrDefault(node => node.Name == last.Value)?.ReportedAt is { } heard
                ? Append(known.Owners, "", heard, now)
                : known.Owners;
        return new(Append(known.Levels, level, since < now ? since.Value : now, now),
            Append(owners, string.Join(", ", group.Owners), now, now))
        { CountsFrom = countsFrom };

        bool Counts(ServedStatus seen) => countsFrom[NameOf(seen)] <= now;
    }

    private static string NameOf(ServedStatus seen) => seen.Service ?? seen.Address ?? "";

    private static Dictionary<string, DateTimeOffset> CountsFrom(RecentGroup known, IEnumerable<ServedStatus> tested, DateTimeOffset now)
    {
        var countsFrom = new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal);
        foreach (var seen in tested)
        {
            var counts = known.CountsFrom.Count == 0 || seen.State == ServedState.Served;
            countsFrom[NameOf(seen)] = counts ? DateTimeOffset.MinValue : known.CountsFrom.GetValueOrDefault(NameOf(seen), now + StartTime);
        }

        return countsFrom;
    }

    /// <summary>What a probe has measured since then stays.</summary>
    private static DateTimeOffset? LastReport(ClusterView view, RecentGroup known) =>
        known.Levels is [.., (_, ServiceLevel.Down)] ? null : view.Status.Nodes.Max(node => node.ReportedAt);

    private static IReadOnlyList<(DateTimeOffset From, T Value)> Append<T>(
        IReadOnlyList<(DateTimeOffset From, T Value)> track, T value, DateTimeOffset from, DateTimeOffset now)
    {
        if (track is [.., var last] && EqualityComparer<T>.Default.Equals(last.Value, value))
            return track;
        var expired = track.Count(step => now - step.From > RecentService.Length) - 1;
        return [.. track.Skip(expired).Where(step => step.From < from), (from, value)];
    }
}
