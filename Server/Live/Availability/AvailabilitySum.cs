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
        var spans = Counted(stored, range, isDown);
        var outages = Incidents.Of(subject, spans, range.To).FindAll(one => one.DowntimeMs > 0 || one.Planned).ConvertAll(AsOutage);
        var lastDay = Enumerable.Range(-ClusterAvailability.Slices, ClusterAvailability.Slices)
            .Select(i => new TimeRange(range.To + (i * Slice), range.To + ((i + 1) * Slice)));
        var sums = Sum(spans, [range, .. lastDay]);
        return new(subject.Kind, subject.Name, Total: sums[0], LastDay: sums[1..], outages.Count, outages)
        {
            PlannedCount = outages.Count(one => one.Planned),
        };
    }

    /// <summary>How each of the periods was spent. What lies outside the range counts as not watched.</summary>
    public static IReadOnlyList<ServedTime> ByPeriod(
        IReadOnlyList<AvailabilitySpan> stored, TimeRange range, bool isDown, IEnumerable<TimeRange> periods) =>
        Sum(Counted(stored, range, isDown), periods);

    private static List<AvailabilitySpan> Counted(IReadOnlyList<AvailabilitySpan> stored, TimeRange range, bool isDown) =>
        stored.All(span => span.IsFromEvents) ? [] : CountedSpans.Of(stored, range, isDown);

    private static List<ServedTime> Sum(List<AvailabilitySpan> spans, IEnumerable<TimeRange> periods)
    {
        var gaps = SpanRun.Of(spans.Where(span => span.State == ServedState.NotServed));
        var verified = SpanRun.Of(spans.Where(span => span.State != ServedState.Unverified));
        var watched = SpanRun.Of(spans);
        return [.. periods.Select(Within)];

        ServedTime Within(TimeRange period)
        {
            var down = SpanRun.Ms(gaps, period.From, period.To);
            var known = SpanRun.Ms(verified, period.From, period.To);
            return new(known - down, down, SpanRun.Ms(watched, period.From, period.To) - known);
        }
    }

    private static Outage AsOutage(Incident one) =>
        new(one.StartedAt, one.DowntimeMs ?? 0, one.EndedAt is null, one.Cause) { Measured = one.Measured, Planned = one.Planned };
}
