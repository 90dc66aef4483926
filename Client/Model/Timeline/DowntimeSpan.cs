using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Timeline;

/// <summary>Places a failover's recorded downtime in time, for the timeline and for the bars of the last minutes.</summary>
public static class DowntimeSpan
{
    /// <summary>The estimate ends with the takeover. Null if there is none, or a probe measured the downtime.</summary>
    public static FailoverSpan? Estimated(FailoverStory story)
    {
        if (story is not { ClientGapMs: null, DowntimeMs: > 0 and var ms })
            return null;
        var takeOverMs = story.Phases.LastOrDefault(phase => phase.Phase == "take-over")?.AtMs ?? 0;
        var endMs = Math.Max(takeOverMs, ms);
        return new("gap", "", endMs - ms, endMs);
    }

    /// <summary>For how long after the failover's beginning the former owner is known to have held its VIPs.</summary>
    public static double HeldMs(FailoverStory story)
    {
        var spans = story.Lanes.Where(lane => lane.Kind == "address").SelectMany(lane => lane.Spans);
        return spans.FirstOrDefault(span => span.State == "held" && span.Label == story.From)?.ToMs ?? 0;
    }
}
