using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.Platform.Scheduling;

/// <summary>
/// Prepares the daemon for a machine that refuses new threads. The runtime ends the process if it cannot start one of its own. So all of
/// those start now and stay (ThreadsToKeepAlive in the project file), and the pool grows only after a test has shown that there is room.
/// </summary>
internal static class ThreadKeeper
{
    private const int TicksPerTest = 4;
    private const int RoomToGrow = 4;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <summary>Longer than the time between two tests, so that a shortage has no gaps.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LongestFilling = TimeSpan.FromSeconds(1);

    /// <value>The machine has just refused a thread or a process.</value>
    public static bool IsShort => Threads.RefusedAt != 0 && Stopwatch.GetElapsedTime(Threads.RefusedAt) < Remembered;

    public static void Begin()
    {
        var size = Math.Clamp(Environment.ProcessorCount, 4, 8);
        SetPool(size);
        StartRuntimeThreads();
        if (!RuntimeFeature.IsDynamicCodeSupported) // a build that compiles as it runs would starve its machine
            Niceness.FavourAllThreads();
        _ = Threads.Start("threads", () => Watch(size));
        Threads.KeepSpares();
    }

    /// <summary>The runtime starts the threads of its timers and sockets at their first use.</summary>
    private static void StartRuntimeThreads()
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        using var end = new CancellationTokenSource(Tick);
        _ = socket.ReceiveAsync(new byte[1], end.Token).AsTask();
        end.Cancel();
    }

    private static void Watch(int size)
    {
        var completed = -1L;
        for (var tick = 0L; ; tick++)
        {
            Thread.Sleep(Tick);
            Threads.Replenish();
            if (tick % TicksPerTest == 0)
                _ = Threads.HasRoom(1);
            var isStarved = ThreadPool.PendingWorkItemCount > 0 && ThreadPool.CompletedWorkItemCount == completed;
            if (isStarved && !IsShort && Threads.HasRoom(RoomToGrow))
                SetPool(++size);
            completed = ThreadPool.CompletedWorkItemCount;
        }
    }

    /// <summary>The pool starts a thread only for work that finds none free, so this occupies them until all exist.</summary>
    private static void SetPool(int size)
    {
        ThreadPool.SetMinThreads(1, 1); // the maximum cannot go below the minimum
        ThreadPool.SetMaxThreads(size, 1);
        ThreadPool.SetMinThreads(size, 1);
        var filled = new TaskCompletionSource();
        for (var thread = 0; thread < size; thread++)
            ThreadPool.UnsafeQueueUserWorkItem(_ => Occupy(filled.Task), state: null);
        SpinWait.SpinUntil(() => ThreadPool.ThreadCount >= size, LongestFilling);
        filled.SetResult();
    }

    private static void Occupy(Task filled)
    {
        Niceness.FavourThisThread();
        filled.Wait();
    }
}
