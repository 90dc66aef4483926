using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The record of a group's start beside what its client lost.</summary>
/// <param name="Record">Null if the start is not recorded as a move, which claims that there was no downtime.</param>
internal sealed record ComparedMove(Tenure Tenure, FailoverStory? Record, double ClientMs)
{
    public bool IsUnknown => Record is { DowntimeMs: null };

    public bool IsClose => !IsUnknown && Math.Abs(RecordedMs - ClientMs) <= Tenure.Topology.Timing.KeepaliveMs;

    /// <value>A figure is within one keepalive, and a bound is at least on the right side.</value>
    public bool IsTrue => IsUnknown || IsClose
        || Record?.DowntimeBound == (RecordedMs > ClientMs ? DowntimeBounds.AtMost : DowntimeBounds.AtLeast);

    public string Kind => IsUnknown ? "unknown" : $"{Record?.DowntimeBound ?? "figure"}, {(IsClose ? "close" : "far")}";

    private double RecordedMs => Record?.DowntimeMs ?? 0;

    public static IEnumerable<ComparedMove> Of(IEnumerable<Tenure> tenures, List<ClusterEvent> events)
    {
        var ended = tenures.Where(tenure => tenure.Next is not null);
        foreach (var alike in ended.GroupBy(tenure => (object)tenure.Topology, ReferenceEqualityComparer.Instance))
        {
            var starts = alike.Select(tenure => events[tenure.Next!.Value]).ToList();
            var records = Arrival.Of(starts, events, alike.First().Topology).ToDictionary(one => one.Started.Id, one => one.Story);
            foreach (var (tenure, start) in alike.Zip(starts))
                yield return Of(tenure, records.GetValueOrDefault(start.Id), start);
        }
    }

    public override string ToString() =>
        $"{Tenure.Group} at event {Tenure.Next}: {Record?.Cause} {Record?.DowntimeBound} {RecordedMs:0} ms, client {ClientMs:0} ms; "
        + Tenure.Gaps.LastOrDefault();

    /// <summary>Each gap that reaches into the move counts with its whole length, however much earlier it began.</summary>
    private static ComparedMove Of(Tenure tenure, FailoverStory? record, ClusterEvent start)
    {
        var movingMs = (start.At - record?.StartedAt)?.TotalMilliseconds ?? 0;
        var startingMs = start.Number("tookMs")!.Value;
        var fromMs = (start.Order / 1_000.0) - new[] { movingMs, startingMs, record?.DowntimeMs ?? 0 }.Max();
        return new(tenure, record, tenure.Gaps.Where(gap => gap.ToMs > fromMs + 0.01).Sum(gap => gap.ToMs - gap.FromMs));
    }
}
