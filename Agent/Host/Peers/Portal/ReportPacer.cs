using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>Decides which reports one connection sends, at the portal's pace. It is asked at least once a second.</summary>
public sealed class ReportPacer
{
    /// <summary>What would be overdue at the next look is sent now.</summary>
    private const int AheadMs = 900;

    private volatile ReportPace _pace = ReportPace.EverySecond;
    private NodeReport? _sent;
    private TimeSpan _reportedAt;
    private TimeSpan _spokeAt;

    public void Follow(ReportPace pace) => _pace = pace;

    /// <param name="now">By a monotonic clock.</param>
    public ReportTurn Next(NodeReport report, TimeSpan now)
    {
        var pace = _pace;

        // A large table's counters come in turns already, and would take minutes at a slower pace.
        if (pace == ReportPace.EverySecond || _sent is null || IsDue(now - _reportedAt, pace.CountersMs)
            || ReportSplitter.IsLarge(report) || !ReportState.Same(_sent, report))
        {
            (_sent, _reportedAt, _spokeAt) = (report, now, now);
            return ReportTurn.Report;
        }

        if (!IsDue(now - _spokeAt, pace.AliveMs))
            return ReportTurn.Nothing;
        _spokeAt = now;
        return ReportTurn.Alive;
    }

    private static bool IsDue(TimeSpan elapsed, int everyMs) => elapsed.TotalMilliseconds + AheadMs >= everyMs;
}
