using System.Diagnostics;

namespace ClusterPortal.Agent.Linux.Time;

/// <summary>Blocks the calling thread for a condition that nothing signals.</summary>
public static class Polling
{
    /// <summary>False if the condition is still not met after <paramref name="limit"/>. It is tested at least once.</summary>
    public static bool Until(Func<bool> condition, TimeSpan limit, TimeSpan interval)
    {
        for (var began = Stopwatch.GetTimestamp(); ; Thread.Sleep(interval))
        {
            // The clock is read first, so that a thread that was descheduled past the limit tests once more.
            var late = Stopwatch.GetElapsedTime(began) >= limit;
            if (condition())
                return true;
            if (late)
                return false;
        }
    }
}
