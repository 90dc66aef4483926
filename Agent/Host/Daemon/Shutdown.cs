using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Waits until an agent that was asked to stop has handed over. The resources' own timeouts limit the wait.</summary>
internal sealed class Shutdown(
    LoopLifecycle loop, RevisionFollower revisions, LeftOverPrograms leftOvers, ProgramRunner programs, ReportBoard board,
    TimeProvider time)
{
    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);

    /// <summary>A loop that works publishes a report every second.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(1);

    /// <summary>Null when everything is handed over; else what may still run here.</summary>
    /// <param name="stillAtIt">Called about once a second while it takes longer.</param>
    public async Task<string?> HandOverAsync(Action stillAtIt)
    {
        leftOvers.StopRetrying();
        while (revisions.ClearsLeftOvers())
        {
            stillAtIt();
            await Task.Delay(Beat, time);
        }

        if (loop.Current is not { } current)
            return leftOvers.Left.Count == 0 ? null : string.Join("; ", leftOvers.Left.Select(left => $"{left.Key}: {left.Value}"));
        var (report, reportedAt) = (board.Latest, LeaseClock.Now);
        while (!current.HandOver(Beat))
        {
            if (!ReferenceEquals(report, board.Latest))
                (report, reportedAt) = (board.Latest, LeaseClock.Now);
            else if (LeaseClock.Now > reportedAt + LongestSilence)
                return "its groups, because the heartbeat thread hangs";
            stillAtIt();
        }

        if (current.NotStopped.Count > 0)
            return string.Join("; ", current.NotStopped.Select(Describe));
        loop.DisarmWatchdog();
        return null;
    }

    private string Describe(string group) =>
        programs.Reports.FirstOrDefault(r => r.Group == group && r.State is GroupState.Blocked or GroupState.Stopping) is { } stuck
            ? $"{stuck.Resource} of the group {group}: {(stuck.Detail.Length > 0 ? stuck.Detail : "its stop does not end")}"
            : $"the group {group}";
}
