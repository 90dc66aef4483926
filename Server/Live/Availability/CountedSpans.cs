using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>The stored spans of one subject as they count in a range of time, for availability and incidents alike.</summary>
internal static class CountedSpans
{
    /// <summary>A status may show the beginning or the end of a gap this much off.</summary>
    public static readonly TimeSpan Blur = TimeSpan.FromSeconds(3);

    /// <param name="isDown">It has an outage at the end of the range, of which the last minute may not be stored yet.</param>
    public static List<AvailabilitySpan> Of(IReadOnlyList<AvailabilitySpan> stored, TimeRange range, bool isDown)
    {
        // Events reach back to before the service existed, and to before this history began. A group without VIPs has only events.
        var first = stored.Where(span => !span.IsFromEvents).Min(span => (DateTimeOffset?)span.From) ?? range.From;
        var spans = stored.Where(span => span.To >= first && span.To >= range.From && span.From < range.To).Select(span => span with
        {
            From = span.From > range.From ? span.From : range.From,
            To = span.To > range.To || (isDown && IsCurrentOutage(span, range.To)) ? range.To : span.To,
        }).Where(span => span.To > span.From || span.IsFromEvents).ToList();
        var exact = spans.FindAll(span => span.IsFromEvents && (span.IsMeasured || span.To > span.From));
        return spans.ConvertAll(span =>
            span is { IsFromEvents: false, State: ServedState.NotServed } && span.To < range.To ? Sharpened(span, exact) : span);
    }

    private static bool IsCurrentOutage(AvailabilitySpan span, DateTimeOffset now) =>
        span is { IsOpen: true, State: ServedState.NotServed } && now - span.To < 2 * WatchedTime.SavedEvery;

    /// <summary>Portals before 0.7.0 stored an outage twice. Where events timed the same gap, the status adds only its cause.</summary>
    private static AvailabilitySpan Sharpened(AvailabilitySpan seen, List<AvailabilitySpan> exact)
    {
        var (from, to) = (seen.From + Blur, seen.To - Blur);
        if (exact.Where(gap => gap.From <= from && gap.To >= to).MaxBy(gap => gap.Length) is not { } same)
            return seen;

        // A fallback answers a probe, and a move does not explain dead real servers.
        return seen.Cause!.Code == ProblemCode.ServiceDead && same.Length * 2 < seen.Length ? seen
            : seen with { From = Within(seen.From), To = Within(seen.To) };

        DateTimeOffset Within(DateTimeOffset at) => at < same.From ? same.From : at > same.To ? same.To : at;
    }
}
