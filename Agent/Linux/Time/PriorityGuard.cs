using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Linux.Time;

/// <summary>
/// Gives one thread real-time priority, and suspends it briefly whenever the thread has used <see cref="Budget"/> of CPU time.
/// </summary>
/// <remarks>
/// The runtime assumes that a thread that spins, yields or sleeps for microseconds lets the others run. To start a garbage collection it
/// signals each running thread again every 128 microseconds. If a real-time thread does so on the CPU of an ordinary one, and a signal
/// takes about that long, the ordinary one never gets to stop, and neither the process nor its host recovers. Spin locks have the same
/// fault. Managed code cannot help, because it is stopped, so the guard's thread waits and demotes in one <see cref="NativeSequence"/>.
/// It returns to managed code, and promotes the thread again, only when the collection is over. An idle thread costs no wake-ups.
/// </remarks>
internal sealed unsafe partial class PriorityGuard
{
    private const int ResetOnFork = 0x40000000; // linux/sched.h
    private const int Ordinary = 0 | ResetOnFork;
    private const int RoundRobin = 2 | ResetOnFork;

    /// <summary>SCHED_BATCH: like an ordinary thread, but it does not preempt others when it wakes up.</summary>
    private const int Batch = 3 | ResetOnFork;

    private const uint PauseMicroseconds = 2_000;

    private static readonly TimeSpan Budget = TimeSpan.FromMilliseconds(10);

    private readonly Thread _owner = Thread.CurrentThread;
    private readonly int _thread = (int)ThreadId(SystemCall.GetTid);
    private readonly int _priority;
    private volatile bool _released;

    private PriorityGuard(int priority) => _priority = priority;

    /// <summary>What pthread_getcpuclockid(3) returns, which older C libraries keep in a library of its own.</summary>
    private int CpuClock => (~_thread << 3) | 6;

    /// <summary>For the calling thread. Null if the system refuses.</summary>
    public static PriorityGuard? TryStart(int priority, out int errno)
    {
        var guard = new PriorityGuard(priority);
        var ready = new TaskCompletionSource<(int Thread, int Errno)>();
        if (!Threads.TryStart(new Thread(() => guard.Run(ready), maxStackSize: 256 * 1024) { Name = "guard", IsBackground = true }))
            ready.SetResult((0, Errno.Again));
        (var thread, errno) = ready.Task.Result;
        if (errno == 0 && (errno = Schedule(thread, RoundRobin, priority + 1)) == 0)
            errno = Schedule(0, RoundRobin, priority);
        return errno == 0 ? guard : null;
    }

    /// <summary>On the guarded thread, which is ordinary from then on.</summary>
    public void Release()
    {
        _released = true;
        _ = Schedule(0, Ordinary, 0);
    }

    private static int Schedule(int thread, int policy, int priority) => Libc.SetScheduler(thread, policy, &priority) == 0 ? 0 : Errno.Last;

    private void Run(TaskCompletionSource<(int Thread, int Errno)> ready)
    {
        using var sequence = new NativeSequence();
        var (budget, noPriority) = (TimeSpec.FromTicks(Budget.Ticks), 0);
        var wait = new NativeSequence.Call(NativeSequence.Function("clock_nanosleep"), CpuClock, 0, (nint)(&budget));
        var demote = new NativeSequence.Call(NativeSequence.Function("sched_setscheduler"), _thread, Batch, (nint)(&noPriority));

        // Nobody guards this thread, so whatever may compile or allocate runs once before it has its own priority.
        var nothing = new NativeSequence.Call(NativeSequence.Function("getpid"), 0);
        sequence.Run(nothing, nothing);
        _ = Sleep(0);
        var errno = Schedule(0, RoundRobin, _priority + 1);
        _ = Schedule(0, Ordinary, 0);
        ready.SetResult(((int)ThreadId(SystemCall.GetTid), errno));
        while (errno == 0)
        {
            sequence.Run(wait, demote);
            _ = Sleep(PauseMicroseconds);
            if (!_owner.IsAlive)
                return;
            errno = Schedule(_thread, RoundRobin, _priority);
            if (_released) // after the promotion, which may have undone a release
            {
                _ = Schedule(_thread, Ordinary, 0);
                break;
            }
        }

        _ = Schedule(0, Ordinary, 0);
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint ThreadId(nint number);

    [LibraryImport("libc", EntryPoint = "usleep")]
    private static partial int Sleep(uint microseconds);
}
