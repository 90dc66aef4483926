using System.Globalization;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Compares a new deadtime with the late heartbeats of the past. Each was borne, so the longest says what it must bear.</summary>
internal static class TimingNotes
{
    private const int MostLateness = 20;

    public static TimingReview Review(Timing before, Timing after, IEnumerable<ClusterEvent> late) => new(before, after,
    [
        .. late.GroupBy(e => (e.Node, Peer: e.Data.GetValueOrDefault("peer") ?? ""))
            .Select(g => new HeartbeatLateness(g.Key.Node, g.Key.Peer, g.Max(IntervalOf), g.Count()))
            .OrderByDescending(l => l.LongestMs).Take(MostLateness),
    ]);

    public static IEnumerable<ValidationProblem> TooTight(TimingReview timing) => timing.Lateness
        .Where(l => l.LongestMs >= timing.Proposed.DeadtimeMs)
        .Select(l => ValidationProblem.Of("/timing/deadtimeMs", "deadtime-below-lateness",
            $"{l.Node} once received no heartbeat from {l.Peer} for {l.LongestMs:0} ms while {l.Peer} was running. "
            + $"With a deadtime of {timing.Proposed.DeadtimeMs} ms it would have been declared dead.", "warning"));

    public static IEnumerable<string> LongLeases(TimingReview? timing) => timing?.Now.DeadtimeMs > timing?.Proposed.DeadtimeMs + 5_000
        ? [Sentence.Text($"Leases that were granted under the previous deadtime stay valid. "
            + $"For up to {timing!.Now.DeadtimeMs / 1_000} s, a failover waits for them.")]
        : [];

    private static double IntervalOf(ClusterEvent late) =>
        double.TryParse(late.Data.GetValueOrDefault("intervalMs"), CultureInfo.InvariantCulture, out var ms) ? ms : 0;
}
