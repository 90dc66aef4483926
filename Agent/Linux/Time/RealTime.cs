using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Time;

/// <summary>Keeps the thread of the heartbeat ahead of everything ordinary on a busy machine. Both parts are wishes: the agent runs without.</summary>
public static class RealTime
{
    /// <summary>Above all ordinary threads, below what the kernel runs at 50 (threaded interrupts) and up.</summary>
    public const int DefaultPriority = 10;

    /// <summary>For what is urgent and may not hold up the heartbeat.</summary>
    public const int BelowTheLoop = 1;

    private const int CurrentFutureOnFault = 1 | 2 | 4; // asm-generic/mman.h MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT

    [ThreadStatic]
    private static PriorityGuard? _guard;

    /// <value>Of the calling thread.</value>
    internal static bool IsRaised => _guard is not null;

    /// <summary>
    /// Gives the calling thread SCHED_RR (sched(7)) under a <see cref="PriorityGuard"/>, and keeps the process's used memory from being
    /// swapped out (mlockall(2)). A thread that is raised already keeps its priority.
    /// </summary>
    /// <param name="priority">1 to 98.</param>
    public static RealTimeOutcome TryRaise(int priority = DefaultPriority)
    {
        var errno = 0;
        _guard ??= PriorityGuard.TryStart(priority, out errno);
        var scheduling = _guard is null ? KernelError.Name(errno) : null;
        return new RealTimeOutcome(scheduling, TryLockUsedMemory());
    }

    /// <summary>Locks each page when it is first used, because the collector reserves far more than should become real memory.</summary>
    /// <returns>The kernel's refusal, or null.</returns>
    internal static string? TryLockUsedMemory() => Libc.LockMemory(CurrentFutureOnFault) == 0 ? null : KernelError.Name(Errno.Last);

    /// <summary>Makes the calling thread an ordinary one again.</summary>
    public static void Lower()
    {
        _guard?.Release();
        _guard = null;
    }
}

/// <param name="SchedulingRefusal">Why the thread has no real-time priority; null: it has.</param>
/// <param name="MemoryRefusal">Why memory is not locked; null: it is.</param>
public sealed record RealTimeOutcome(string? SchedulingRefusal, string? MemoryRefusal)
{
    public bool Scheduled => SchedulingRefusal is null;
}
