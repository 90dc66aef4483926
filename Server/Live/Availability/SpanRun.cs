using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Spans that touch or overlap.</summary>
internal readonly record struct SpanRun(DateTimeOffset From, DateTimeOffset To, List<AvailabilitySpan> Spans)
{
    /// <summary>Oldest first.</summary>
    public static List<SpanRun> Of(IEnumerable<AvailabilitySpan> spans)
    {
        var runs = new List<SpanRun>();
        foreach (var span in spans.OrderBy(span => span.From))
        {
            if (runs is not [.., var last] || span.From > last.To)
                runs.Add(new(span.From, span.To, []));
            else if (span.To > last.To)
                runs[^1] = last with { To = span.To };
            runs[^1].Spans.Add(span);
        }

        return runs;
    }

    /// <summary>How much of the runs lies between two times, rounded up.</summary>
    public static long Ms(List<SpanRun> runs, DateTimeOffset from, DateTimeOffset to) =>
        (runs.Sum(run => Math.Max(0, Math.Min(run.To.UtcTicks, to.UtcTicks) - Math.Max(run.From.UtcTicks, from.UtcTicks)))
            + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;
}
