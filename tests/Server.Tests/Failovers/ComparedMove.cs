using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The record of a group's start beside what its client lost.</summary>
/// <param name="Record">Null if the start is not recorded as a move, which claims that there was no downtime.</param>
/// <param name="Gaps">The client's that belong to the move.</param>
internal sealed record ComparedMove(Tenure Tenure, FailoverStory? Record, IReadOnlyList<ClientGap> Gaps)
{
    private const double RoundingMs = 2;

    /// <value>From the last answer to the next.</value>
    public double ClientMs => Gaps.Sum(gap => gap.ToMs - gap.FromMs);

    public bool IsUnknown => Record is { DowntimeMs: null };

    /// <value>The range contains the client's loss, which lies between its first and last failed request and the answers around.</value>
    public bool IsTrue => IsUnknown || (LowMs <= ClientMs + RoundingMs && Gaps.Sum(gap => gap.FailedMs) <= HighMs + RoundingMs);

    public bool IsClose => !IsUnknown && Math.Abs((Record?.DowntimeMs ?? 0) - ClientMs) <= 2 * Tenure.Topology.Timing.KeepaliveMs;

    public string Kind => IsUnknown ? "unknown" : $"{Record?.DowntimeBound ?? "figure"}, {(IsClose ? "close" : "far")}";

    public double LowMs => Record?.DowntimeLowMs ?? 0;

    public double HighMs => Record is null ? 0 : Record.DowntimeHighMs ?? double.PositiveInfinity;

    public static IEnumerable<ComparedMove> Of(WatchedHistory history)
    {
        var ended = history.Tenures.Where(tenure => tenure.Next is not null);
        foreach (var alike in ended.GroupBy(tenure => (object)tenure.Topology, ReferenceEqualityComparer.Instance))
        {
            var held = history.AsHeld(alike.First().Topology);
            var starts = alike.Select(tenure => history.Events[tenure.Next!.Value]).ToList();
            var arrivals = held.Arrivals(starts).ToDictionary(one => one.Started.Id);
            foreach (var (tenure, start) in alike.Zip(starts))
            {
                var arrival = arrivals.GetValueOrDefault(start.Id);
                var all = history.Tenures.Where(one => one.Group == tenure.Group).SelectMany(one => one.Gaps);
                var (fromMs, toMs) = Window(arrival, start, held.Record);
                yield return new(tenure, arrival?.Story, [.. all.Where(gap => gap.ToMs > fromMs + RoundingMs && gap.FromMs < toMs)]);
            }
        }
    }

    public override string ToString() =>
        $"{Tenure.Group} at event {Tenure.Next}: {Record?.Cause} {LowMs:0} to {HighMs:0} ms, client {ClientMs:0} ms; "
        + string.Join(' ', Gaps);

    /// <summary>Each gap that reaches into the outage counts with its whole length, however much earlier it began.</summary>
    private static (double FromMs, double ToMs) Window(Arrival? arrival, ClusterEvent start, OutageRecord record)
    {
        var startedMs = start.Order / 1_000.0;
        var startingMs = startedMs - start.Number("tookMs")!.Value;
        var outages = record.Topology.Groups.Where(group => group.Name == arrival?.Story.Group).SelectMany(record.Of);
        if (outages.FirstOrDefault(one => one.Facts.Contains(arrival!.Fact)) is not { } outage)
            return (startingMs, startedMs);
        var fromMs = (outage.From - DateTimeOffset.UnixEpoch).TotalMilliseconds;
        return (Math.Min(fromMs, startingMs), Math.Max(startedMs, fromMs + (outage.Downtime.Ms ?? 0) - 20));
    }
}
