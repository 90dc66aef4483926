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
        var spans = stored.All(span => span.IsFromEvents) ? [] : CountedSpans.Of(stored, range, isDown);
        var gaps = SpanRun.Of(spans.Where(span => span.State == ServedState.NotServed));
        var (verified, watched) = (SpanRun.Of(spans.Where(span => span.State != ServedState.Unverified)), SpanRun.Of(spans));
        var outages = Incidents.Of(subject, spans, range.To).FindAll(one => one.DowntimeMs > 0).ConvertAll(AsOutage);
        var lastDay = Enumerable.Range(-ClusterAvailability.Slices, ClusterAvailability.Slices)
            .Select(i => Within(range.To + (i * Slice), range.To + ((i + 1) * Slice)));
        return new(subject.Kind, subject.Name, Within(range.From, range.To), [.. lastDay], outages.Count, outages)
        {
            PlannedCount = outages.Count(one => one.Planned),
        };

        ServedTime Within(DateTimeOffset from, DateTimeOffset to)
        {
            var (down, known, all) = (SpanRun.Ms(gaps, from, to), SpanRun.Ms(verified, from, to), SpanRun.Ms(watched, from, to));
            return new(known - down, down, all - known);
        }
    }

    private static Outage AsOutage(Incident one) =>
        new(one.StartedAt, one.DowntimeMs ?? 0, one.EndedAt is null, one.Cause) { Measured = one.Measured, Planned = one.Planned };
}
