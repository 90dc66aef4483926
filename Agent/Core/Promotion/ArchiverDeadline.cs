using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>PostgreSQL's shutdown waits for its archiver without a limit, while clients wait for the next primary.</summary>
internal static class ArchiverDeadline
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>A working archiver gets this long for the last segment.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    public static async Routine Enforce(Routine shutdown, IDiskDatabase disk, IRoutineClock clock)
    {
        while (!shutdown.IsCompleted)
        {
            await clock.Delay(Interval);
            if (shutdown.IsCompleted || !await disk.WaitsOnlyForArchiver())
                continue;
            await clock.Delay(Grace);
            if (!shutdown.IsCompleted)
                await disk.AbandonArchiving();
        }
    }
}
