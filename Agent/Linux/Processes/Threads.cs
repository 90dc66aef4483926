using System.Diagnostics;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>
/// Starts the agent's threads. The system may refuse one at any time, as at a control group's pids.max, and that must not end the agent.
/// So work takes a spare thread where there is one, and otherwise waits until a thread is free or can be started.
/// </summary>
public static class Threads
{
    /// <summary>Enough to watch and to kill a database while the system refuses more.</summary>
    private const int SpareThreads = 3;

    private static readonly Queue<(string Name, Action Run)> Waiting = new();
    private static int _mostIdle;
    private static int _idle;
    private static long _refusedAt;

    /// <value>The <see cref="Stopwatch"/>'s timestamp when the system last refused a thread or a process; 0: it never has.</value>
    public static long RefusedAt => Volatile.Read(ref _refusedAt);

    /// <summary>An exception in the work ends the agent, as on any thread.</summary>
    /// <returns>Completes when the work has ended.</returns>
    public static Task Start(string name, Action work)
    {
        var ended = new TaskCompletionSource();
        Add(name, () =>
        {
            work();
            ended.SetResult();
        });
        return ended.Task;
    }

    /// <summary>For a call that blocks, and so must stay off the thread pool. The task has its result or its exception.</summary>
    public static Task<T> Call<T>(string name, Func<T> call)
    {
        var result = new TaskCompletionSource<T>();
        Add(name, Run);
        return result.Task;

        void Run()
        {
            try
            {
                result.SetResult(call());
            }
#pragma warning disable CA1031 // the caller gets it
            catch (Exception e)
#pragma warning restore CA1031
            {
                result.SetException(e);
            }
        }
    }

    /// <inheritdoc cref="Call{T}"/>
    public static Task Call(string name, Action call) => Call(name, () =>
    {
        call();
        return true;
    });

    /// <summary>Only for the daemon. Elsewhere a thread may have to inherit its creator's network namespace.</summary>
    public static void KeepSpares()
    {
        lock (Waiting)
            _mostIdle = SpareThreads;
        Replenish();
    }

    /// <summary>Tries to start threads for the work that waits, and in place of the spare ones that are in use.</summary>
    public static void Replenish()
    {
        int missing;
        lock (Waiting)
            missing = Waiting.Count + _mostIdle - _idle;
        while (missing > 0 && TryStart(() => Serve(first: null)))
            missing--;
    }

    /// <summary>Tests whether the system allows so many more threads or processes at once.</summary>
    public static bool HasRoom(int tasks)
    {
        var tested = new TaskCompletionSource();
        var hasRoom = Enumerable.Range(0, tasks).All(_ => TryStart(tested.Task.Wait));
        tested.SetResult();
        return hasRoom;
    }

    public static void NoteRefusal() => Volatile.Write(ref _refusedAt, Stopwatch.GetTimestamp());

    /// <summary>False: the system has refused it. The runtime reports that as a lack of memory.</summary>
    internal static bool TryStart(Thread thread)
    {
        try
        {
            thread.Start();
            return true;
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            NoteRefusal();
            return false;
        }
    }

    private static bool TryStart(ThreadStart work) => TryStart(new Thread(work) { IsBackground = true });

    private static void Add(string name, Action run)
    {
        lock (Waiting)
        {
            if (_idle > Waiting.Count)
            {
                Enqueue();
                return;
            }
        }

        if (!TryStart(() => Serve((name, run))))
            Enqueue();

        void Enqueue()
        {
            lock (Waiting)
            {
                Waiting.Enqueue((name, run));
                Monitor.Pulse(Waiting);
            }
        }
    }

    private static void Serve((string Name, Action Run)? first)
    {
        Niceness.FavourThisThread();
        for (var next = first ?? Next(); next is { } work; next = Next())
        {
            Thread.CurrentThread.Name = work.Name;
            work.Run();
            if (RealTime.IsRaised)
                return; // the next work must not inherit the priority
        }
    }

    /// <summary>Null: there are enough spare threads without this one.</summary>
    private static (string Name, Action Run)? Next()
    {
        Thread.CurrentThread.Name = "spare";
        lock (Waiting)
        {
            while (Waiting.Count == 0)
            {
                if (_idle >= _mostIdle)
                    return null;
                _idle++;
                Monitor.Wait(Waiting);
                _idle--;
            }

            return Waiting.Dequeue();
        }
    }
}
