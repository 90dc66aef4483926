using ClusterPortal.Client.Model.Timeline;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Live;

/// <summary>The last two minutes of one group, or of several together. Places count seconds from the left edge.</summary>
/// <param name="Seconds">The worst that is known of each second, oldest first.</param>
/// <param name="Owners">Null for several groups.</param>
public sealed record SecondsLane(
    Phrase Name, IReadOnlyList<ServiceLevel> Seconds, IReadOnlyList<(double From, double To, string Nodes)>? Owners)
{
    public static readonly int Count = (int)RecentService.Length.TotalSeconds;

    private const int MostLanes = 2;

    /// <summary>In a second with a shorter gap, most requests were answered.</summary>
    private static readonly TimeSpan Brief = TimeSpan.FromMilliseconds(250);

    private static readonly PerSnapshot<IReadOnlyList<SecondsLane>> Lanes = new((status, _) => Draw(status, status.At));

    public IEnumerable<(int From, int Length, ServiceLevel Level)> Runs =>
        from start in Enumerable.Range(0, Count)
        where start == 0 || Seconds[start] != Seconds[start - 1]
        select (start, Seconds.Skip(start).TakeWhile(level => level == Seconds[start]).Count(), Seconds[start]);

    /// <summary>All pages share the lanes of a new snapshot. Without one, unmeasured seconds come in from the right.</summary>
    public static IReadOnlyList<SecondsLane> Of(ClusterStatus status, DateTimeOffset now)
    {
        return now - status.At < 2 * Pulse.Period ? Lanes.Of(status, now) : Draw(status, now);
    }

    private static List<SecondsLane> Draw(ClusterStatus status, DateTimeOffset now)
    {
        var left = DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds() + 1 - Count);
        var groups = ClusterView.Of(status).Groups.Where(NodeBoxes.IsEntry).ToList();
        var tested = groups.FindAll(group => group.IsWanted && group.Addresses.Any());
        var all = (groups.Count > MostLanes && tested.Count > 0 ? tested : groups).Select(group => Draw(status, group, left)).ToList();
        if (all.Count <= MostLanes)
            return all;
        var worst = all.MaxBy(lane => (lane.Seconds.Count(level => level <= ServiceLevel.Partial), lane.Owners!.Count))!;
        all.Remove(worst);
        return [worst, new(new("Path_Others", ("n", all.Count)),
            [.. Enumerable.Range(0, Count).Select(i => all.Min(lane => lane.Seconds[i]))], null)];
    }

    private static SecondsLane Draw(ClusterStatus status, GroupView group, DateTimeOffset left)
    {
        var recent = status.Recent ?? RecentService.None;
        var track = recent.Groups.GetValueOrDefault(group.Name) ?? new([], []);
        var seconds = new ServiceLevel?[Count];
        var warmAt = WarmAt(status, group.Name);
        var gaps = recent.Gaps.Where(gap => gap.Group == group.Name)
            .Select(gap => (gap.From, To: gap.To ?? status.At, ServiceLevel.Down)).Where(gap => gap.To > warmAt);
        var levels = Spans(track.Levels, status.At)
            .Select(span => span.Value == ServiceLevel.Partial && span.From < warmAt ? span with { From = warmAt } : span)
            .Where(span => span.From <= span.To);
        foreach (var (from, to, level) in levels.Concat(gaps).Concat(Downtimes(status, group.Name)))
        {
            var isBrief = to - from < Brief && to < status.At;
            if (isBrief && level == ServiceLevel.Unmeasured)
                continue;
            var shown = isBrief && level < ServiceLevel.Partial ? ServiceLevel.Partial : level;
            for (var i = (int)Place(from); to >= left && i < Count && (i < Place(to) || (i == (int)Place(to) && to >= status.At)); i++)
                seconds[i] = seconds[i] < shown ? seconds[i] : shown;
        }

        return new(Phrase.Name(group.Addresses.FirstOrDefault() ?? group.Name),
            [.. seconds.Select(level => level ?? ServiceLevel.Unmeasured)],
            [.. Spans(track.Owners, status.At.AddSeconds(1)).Where(span => span.Value.Length > 0 && span.To > left)
                .Where(span => !IsHandover(status, group.Name, span))
                .Select(span => (Place(span.From), Place(span.To), span.Value))]);

        double Place(DateTimeOffset at) => Math.Clamp((at - left).TotalSeconds, 0, Count);
    }

    /// <summary>The end of the group's first start. As in the availability, requests that a probe loses until then do not count.</summary>
    private static DateTimeOffset WarmAt(ClusterStatus status, string group)
    {
        var view = ClusterView.Of(status);
        var stories = status.Failovers.Where(story => story.Group == group).ToList();
        if (stories is not [.., { Cause: OrderCause.FirstStart } first])
            return DateTimeOffset.MinValue;
        var warm = first.StartedAt.AddMilliseconds(first.Phases.Max(phase => (double?)phase.AtMs) ?? 0) + RecentService.WarmUp;
        return view.OnPortalClock(first.To, stories.SkipLast(1).Select(move => move.StartedAt).Append(warm).Min());
    }

    /// <summary>After a move, the new owner's report can arrive before the former one's. They never ran the group together.</summary>
    private static bool IsHandover(ClusterStatus status, string group, (DateTimeOffset From, DateTimeOffset To, string Nodes) span) =>
        span.To - span.From <= Freshness.ReportBound && status.Failovers.Any(move => move.Group == group
            && (span.Nodes == $"{move.From}, {move.To}" || span.Nodes == $"{move.To}, {move.From}"));

    /// <summary>The tests allow for a failover, so without a probe they show no gap.</summary>
    private static IEnumerable<(DateTimeOffset From, DateTimeOffset To, ServiceLevel Level)> Downtimes(ClusterStatus status, string group)
    {
        var view = ClusterView.Of(status);
        var stories = status.Failovers.Where(story => story.Group == group).ToList();
        if (stories is [{ DowntimeMs: null } newest, ..] && view.Moves.Any(move => move.Group == group && move.IsOutage))
            yield return (At(newest, DowntimeSpan.HeldMs(newest)), status.At, ServiceLevel.EstimatedDown);
        foreach (var story in stories)
        {
            if (DowntimeSpan.Estimated(story) is { ToMs: { } endMs } span)
                yield return (At(story, span.FromMs), At(story, endMs), ServiceLevel.EstimatedDown);
        }

        DateTimeOffset At(FailoverStory story, double ms) => view.OnPortalClock(story.To, story.StartedAt).AddMilliseconds(ms);
    }

    private static IEnumerable<(DateTimeOffset From, DateTimeOffset To, T Value)> Spans<T>(
        IReadOnlyList<(DateTimeOffset From, T Value)> track, DateTimeOffset end) =>
        track.Select((step, i) => (step.From, i + 1 < track.Count ? track[i + 1].From : end, step.Value));
}
