using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Timeline;

/// <summary>The median and the worst of the gaps that a probe measured when a node was lost. Planned moves would flatter it.</summary>
public sealed record GapHistory(double? MedianMs, double? WorstMs)
{
    public static GapHistory Of(IReadOnlyList<FailoverStory> newestFirst)
    {
        var gaps = newestFirst.Where(s => s is { Cause: "node-dead", ClientGapMs: > 0 }).Take(10).Select(s => s.ClientGapMs)
            .Order().ToList();
        return gaps.Count == 0 ? new(null, null) : new((gaps[(gaps.Count - 1) / 2] + gaps[gaps.Count / 2]) / 2, gaps[^1]);
    }
}
