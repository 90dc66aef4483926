using System.Diagnostics;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Tests;

public sealed partial class PriorityGuardTests
{
    private const int PolicyBits = 0xff;
    private const int Ordinary = 0, RoundRobin = 2, Batch = 3;

    /// <summary>Without the guard the thread keeps its CPU for this long, so it is short.</summary>
    private static readonly TimeSpan LongestSpin = TimeSpan.FromSeconds(2);

    [RootFact]
    public void A_thread_that_spins_loses_its_priority_again_and_again_and_gets_it_back()
    {
        int[] expected = [RoundRobin, Batch, RoundRobin, Batch, RoundRobin];
        List<int> seen = [];
        var total = Stopwatch.StartNew();
        var (scheduled, lowered) = (false, -1);
        var thread = new Thread(() =>
        {
            scheduled = RealTime.TryRaise().Scheduled;
            for (var time = Stopwatch.StartNew(); scheduled && seen.Count < expected.Length && time.Elapsed < LongestSpin;)
            {
                // Locking the memory may have used up the first share of the CPU already.
                if (Policy() is var policy && policy != seen.LastOrDefault(Batch))
                    seen.Add(policy);
                if (policy == Batch)
                    time.Restart(); // an ordinary thread may have to wait long on a busy machine
                if (total.Elapsed > TimeSpan.FromMinutes(1))
                    break;
            }

            RealTime.Lower();
            lowered = Policy();
        });
        thread.Start();
        thread.Join();
        Assert.Equal(Ordinary, lowered);
        Assert.Equal(scheduled ? expected : [], seen);
    }

    private static int Policy() => GetScheduler(0) & PolicyBits;

    [LibraryImport("libc", EntryPoint = "sched_getscheduler")]
    private static partial int GetScheduler(int thread);
}
