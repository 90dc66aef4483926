using System.Globalization;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>
/// Gives the agent's ordinary threads the best nice value, and keeps it from the programs that they start. The real-time loop waits for
/// those threads in every garbage collection and at shared locks. Under a load of 100, that would take seconds and cost the lease.
/// Without CAP_SYS_NICE, nothing changes.
/// </summary>
public static unsafe partial class Niceness
{
    private const int Best = -20;
    private const int OfThread = 0; // sys/resource.h PRIO_PROCESS, which on Linux takes the id of a thread

    /// <summary>SCHED_OTHER with SCHED_RESET_ON_FORK: a child begins with the nice value 0. So does a new thread.</summary>
    private const int OrdinaryWithReset = 0x40000000;

    private static volatile bool _isWanted;

    /// <summary>Call it before any thread has real-time priority, which this would end.</summary>
    public static void FavourAllThreads()
    {
        _isWanted = true;
        foreach (var task in Directory.EnumerateDirectories("/proc/self/task"))
            Favour(int.Parse(Path.GetFileName(task), CultureInfo.InvariantCulture));
    }

    /// <summary>For a new thread. It does nothing unless <see cref="FavourAllThreads"/> has been called.</summary>
    public static void FavourThisThread()
    {
        if (_isWanted)
            Favour(thread: 0);
    }

    /// <summary>The reset comes first, so that no program can inherit the value.</summary>
    internal static void Favour(int thread)
    {
        var noPriority = 0;
        if (Libc.SetScheduler(thread, OrdinaryWithReset, &noPriority) == 0)
            _ = SetPriority(OfThread, thread, Best);
    }

    [LibraryImport("libc", EntryPoint = "setpriority")]
    private static partial int SetPriority(int kind, int id, int value);
}
