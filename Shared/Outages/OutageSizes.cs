namespace ClusterPortal.Shared.Outages;

/// <summary>Gives gaps their downtime: low is the time in which the subject was down, and high adds the time that is unknown.</summary>
internal sealed class OutageSizes(Clocks clocks)
{
    /// <summary>A probe asks at least ten times a second, and a stop's last answer may still be on its way.</summary>
    private const long ProbeSlackUs = 250_000;

    /// <summary>Oldest first.</summary>
    /// <param name="gaps">Oldest first, without overlaps.</param>
    public List<RecordedOutage> Of(IReadOnlyList<Gap> gaps, IReadOnlyList<ProbedGap> probed)
    {
        List<RecordedOutage> outages = [];
        var left = probed.OrderBy(one => one.Length.From.Place).ToList();
        foreach (var gap in gaps.Where(one => one.IsOutage))
        {
            var seen = left.FindAll(one => one.Length.Overlaps(gap.Whole));
            if (seen.Count == 0)
                seen = left.FindAll(one => one.Length.Overlaps(Padded(gap.Whole)));
            left.RemoveAll(seen.Contains);
            outages.Add(IsMeasured(gap, seen) ? Measured(seen, gap) : Bracketed(With(gap, seen), seen));
        }

        foreach (var run in Gap.Union(left.Select(one => one.Length)))
            outages.Add(Measured(left.FindAll(one => one.Length.Overlaps(run)), gap: null));
        return [.. outages.OrderBy(outage => outage.From)];
    }

    private static DateTimeOffset Date(Moment moment) =>
        DateTimeOffset.UnixEpoch.AddTicks(Math.Clamp(moment.Place, 0, 200_000_000_000_000_000) * TimeSpan.TicksPerMicrosecond);

    private static Stretch Padded(Stretch stretch) => new(
        stretch.From with { Place = stretch.From.Place - ProbeSlackUs },
        stretch.To == Moment.Never ? stretch.To : stretch.To with { Place = stretch.To.Place + ProbeSlackUs });

    /// <summary>A fallback answers a probe, so its gaps stand for the outage only if they cover all the down time.</summary>
    private static bool IsMeasured(Gap gap, List<ProbedGap> seen) => seen.Count > 0 && gap.Whole.To != Moment.Never
        && gap.Down.All(down => seen.Exists(one => Padded(one.Length).Within(down) == down));

    private static Gap With(Gap gap, List<ProbedGap> seen) => gap with
    {
        Whole = seen.Aggregate(gap.Whole, (whole, one) => whole.With(one.Length)),
        Down = Gap.Union([.. gap.Down, .. seen.Select(one => one.Length)]),
    };

    private static RecordedOutage Describe(Moment from, DowntimeRange downtime, Gap? gap, List<ProbedGap> seen) => new(Date(from), downtime)
    {
        FormerHolder = gap?.FormerHolder,
        Facts = [.. (gap?.Changes ?? []).OrderBy(change => change.Bracket.To.Place).Select(change => change.Fact).Distinct()],
        Probed = seen,
    };

    private static RecordedOutage Measured(List<ProbedGap> seen, Gap? gap)
    {
        var runs = Gap.Union(seen.Select(one => one.Length));
        var us = runs.Sum(run => run.To.Place - run.From.Place);
        return Describe(runs[0].From, DowntimeRange.Measured(us / 1_000.0), gap, seen);
    }

    private RecordedOutage Bracketed(Gap gap, List<ProbedGap> seen)
    {
        var ended = gap.Down.Where(down => down.To != Moment.Never);
        var lowMs = ended.Sum(down => Math.Max(0, clocks.Between(down.From.Reading, down.To.Reading).LeastUs)) / 1_000;
        var from = gap.IsBounded || gap.Down.Count == 0 ? gap.Whole.From : gap.Down[0].From;
        var outage = Describe(from, new(lowMs, gap.IsBounded ? Math.Max(lowMs, HighMs(gap.Whole)) : null), gap, seen);
        if (gap.Whole.To != Moment.Never)
            return outage;
        var isDown = gap.Down is [.., var last] && last.To == Moment.Never;
        return outage with { DownSince = isDown ? Date(gap.Down[^1].From) : DateTimeOffset.MaxValue };
    }

    private long HighMs(Stretch whole) =>
        whole.To == Moment.Never ? 0 : (long)Math.Ceiling(clocks.Between(whole.From.Reading, whole.To.Reading).MostUs / 1_000.0);
}
