using ClusterPortal.Agent.Host.Daemon.Commands;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>The report's section on the loop itself, and on the disk and the watchdog that it depends on.</summary>
internal sealed class LoopReport(LoopLifecycle loop, NodeCommands commands, DiskWatch disk) : IReportSource
{
    public NodeReport AddTo(NodeReport report)
    {
        List<string> warnings = [.. report.Warnings];
        if (loop.Current is { } current)
        {
            warnings.AddRange(current.PathWarnings);
            warnings.AddRange(loop.KernelWarnings);
            if (current.Lateness.BadOfLate)
                warnings.Add(NodeWarning.LoopLate);
            if (commands.Drill is var (peers, until) && LeaseClock.Now < until)
                warnings.Add(NodeWarning.Of(NodeWarning.Drill, $"{string.Join(", ", peers)}"));
        }

        if (ThreadKeeper.IsShort)
            warnings.Add(NodeWarning.CannotFork);
        warnings.AddRange(disk.Warnings);
        if (loop.WatchdogRefusal is { } refusal)
            warnings.Add(NodeWarning.Of(NodeWarning.WatchdogRefused, $"{refusal}"));
        return report with { LoopLateness = loop.Current?.Lateness.Buckets ?? [], Warnings = warnings };
    }
}
