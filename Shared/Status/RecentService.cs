using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// What each group's clients got in the last two minutes, and which nodes ran it. Immutable; a portal keeps it in memory.
/// </summary>
public sealed record RecentService(IReadOnlyDictionary<string, RecentGroup> Groups, IReadOnlyList<ProbeGap> Gaps)
{
    public static readonly TimeSpan Length = TimeSpan.FromMinutes(2);
    public static readonly RecentService None = new(new Dictionary<string, RecentGroup>(StringComparer.Ordinal), []);

    private const int MostGaps = 1_000;

    public RecentService With(ClusterView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        return new(
            view.Groups.DistinctBy(group => group.Name, StringComparer.Ordinal)
                .ToDictionary(group => group.Name, group => Follow(view, group), StringComparer.Ordinal),
            [.. view.Gaps.UnionBy(Gaps.Where(gap => view.Status.At - gap.To < Length), gap => gap.Id).Take(MostGaps)]);
    }

    /// <summary>The portal learns late of a failed test and of a silent node, so both count from when they began.</summary>
    private RecentGroup Follow(ClusterView view, GroupView group)
    {
        var (known, now) = (Groups.GetValueOrDefault(group.Name) ?? new([], []), view.Status.At);
        var level = view.Levels.Tested(group.Name);
        if (level == ServiceLevel.EstimatedDown && group.Owners.Count == 0 && known.Owners is [] or [(_, "")])
            level = ServiceLevel.Unmeasured; // the group has yet to start, or its owner to connect to this portal
        var since = level == ServiceLevel.Down ? view.Levels.FailsSince(group.Name)
            : view.Observers.Any() ? null : LastReport(view, known);
        var owners = known.Owners is [.., var last] && !view.IsReporting(last.Value)
            && view.Status.Nodes.FirstOrDefault(node => node.Name == last.Value)?.ReportedAt is { } heard
                ? Append(known.Owners, "", heard, now)
                : known.Owners;
        return new(Append(known.Levels, level, since < now ? since.Value : now, now),
            Append(owners, string.Join(", ", group.Owners), now, now));
    }

    /// <summary>What a probe has measured since then stays.</summary>
    private static DateTimeOffset? LastReport(ClusterView view, RecentGroup known) =>
        known.Levels is [.., (_, ServiceLevel.Down)] ? null : view.Status.Nodes.Max(node => node.ReportedAt);

    private static IReadOnlyList<(DateTimeOffset From, T Value)> Append<T>(
        IReadOnlyList<(DateTimeOffset From, T Value)> track, T value, DateTimeOffset from, DateTimeOffset now)
    {
        if (track is [.., var last] && EqualityComparer<T>.Default.Equals(last.Value, value))
            return track;
        var expired = track.Count(step => now - step.From > Length) - 1;
        return [.. track.Skip(expired).Where(step => step.From < from), (from, value)];
    }
}

/// <summary>Each value holds until the next one.</summary>
/// <param name="Owners">The names, separated by commas; empty: no reporting node.</param>
public sealed record RecentGroup(
    IReadOnlyList<(DateTimeOffset From, ServiceLevel Value)> Levels, IReadOnlyList<(DateTimeOffset From, string Value)> Owners);
