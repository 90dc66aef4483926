using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Adds up the spans of one subject. Each moment counts once: as an outage, or else as served, or else as unverified.</summary>
internal static class AvailabilitySum
{
    private static readonly TimeSpan Slice = TimeSpan.FromDays(1) / ClusterAvailability.Slices;

    /// <param name="isDown">It has an outage at the end of the range, of which the last minute may not be stored yet.</param>
    public static ServiceAvailability Of(
        (SubjectKind Kind, string Name) subject, IReadOnlyList<AvailabilitySpan> stored, TimeRange range, bool isDown)
    {
        // Events reach back to before the service existed, and to before this history began.
        var first = stored.Where(span => !span.IsFromEvents).Min(span => (DateTimeOffset?)span.From);
        var spans = stored.Where(span => span.To >= first && span.To >= range.From && span.From < range.To).Select(span => span with
        {
            From = span.From > range.From ? span.From : range.From,
            To = span.To > range.To || (isDown && IsCurrentOutage(span, range.To)) ? range.To : span.To,
        }).Where(span => span.To > span.From).OrderBy(span => span.From).ToList();
        var outages = Runs(spans.Where(span => span.State == ServedState.NotServed));
        var (verified, watched) = (Runs(spans.Where(span => span.State != ServedState.Unverified)), Runs(spans));
        return new(subject.Kind, subject.Name, Within(range.From, range.To),
            [.. Enumerable.Range(-ClusterAvailability.Slices, ClusterAvailability.Slices)
                .Select(i => Within(range.To + (i * Slice), range.To + ((i + 1) * Slice)))],
            outages.Count,
            [.. Enumerable.Reverse(outages)
                .Select(run => new Outage(run.From, Ms((run.To - run.From).Ticks), run.To == range.To, Cause(run)))]);

        ServedTime Within(DateTimeOffset from, DateTimeOffset to)
        {
            var (down, known, all) = (Overlap(outages, from, to), Overlap(verified, from, to), Overlap(watched, from, to));
            return new(known - down, down, all - known);
        }
    }

    private static bool IsCurrentOutage(AvailabilitySpan span, DateTimeOffset now) =>
        span is { IsOpen: true, State: ServedState.NotServed } && now - span.To < 2 * AvailabilityMeter.SavedEvery;

    private static long Ms(long ticks) => (ticks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;

    private static long Overlap(List<Run> runs, DateTimeOffset from, DateTimeOffset to) =>
        Ms(runs.Sum(run => Math.Max(0, Math.Min(run.To.UtcTicks, to.UtcTicks) - Math.Max(run.From.UtcTicks, from.UtcTicks))));

    /// <summary>Joins the spans that touch. They come in the order of their starts.</summary>
    private static List<Run> Runs(IEnumerable<AvailabilitySpan> spans)
    {
        var runs = new List<Run>();
        foreach (var span in spans)
        {
            if (runs is not [.., var last] || span.From > last.To)
                runs.Add(new(span.From, span.To, []));
            else if (span.To > last.To)
                runs[^1] = last with { To = span.To };
            runs[^1].Spans.Add(span);
        }

        return runs;
    }

    /// <summary>A problem that lasted for half of the outage says more than the move that ended it. A probe knows no cause.</summary>
    private static OutageCause Cause(Run outage) => outage.Spans
        .MaxBy(span => (span.Cause!.Code != OutageCause.Probe, (span.To - span.From) * (span.IsFromEvents ? 1 : 2)))!.Cause!;

    private readonly record struct Run(DateTimeOffset From, DateTimeOffset To, List<AvailabilitySpan> Spans);
}
