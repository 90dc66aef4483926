using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Host.Platform.Scheduling;

/// <summary>
/// One thread of its own that does one thing after another, at once or at a moment of the boot clock. What it does handles its own
/// errors; anything else ends the agent, and the kernel ends its leases. <see cref="Post"/> is safe from any thread.
/// </summary>
public sealed class Worker : IDisposable
{
    private const int LongestQueue = 10_000;
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private readonly PriorityQueue<Action, (long At, long Number)> _work = new();
    private readonly string _name;
    private readonly Task _thread;
    private readonly bool _realTime;
    private readonly int _priority;
    private long _number;
    private bool _waiting;
    private bool _paused;
    private object? _pauseWanted;
    private bool _ending;

    /// <param name="name">The thread's name.</param>
    /// <param name="realTime">What it does is on the path of a failover: on a busy machine it goes before what is ordinary, where the system allows it.</param>
    /// <param name="priority">Its real-time priority.</param>
    public Worker(string name, bool realTime = false, int priority = RealTime.DefaultPriority)
    {
        _priority = priority;
        _realTime = realTime;
        _name = name;
        _thread = Threads.Start(name, Run);
    }

    public void Post(Action action) => PostAt(Instant.Past, action);

    /// <exception cref="InvalidOperationException">Ten thousand things wait already: the thread hangs.</exception>
    public void PostAt(Instant at, Action action)
    {
        lock (_work)
        {
            if (_ending)
                return;
            if (_work.Count >= LongestQueue)
                throw new InvalidOperationException($"The thread {_name} is stuck: {LongestQueue} tasks are queued for it.");
            _work.Enqueue(action, (at.Ticks, _number++));
            Monitor.Pulse(_work);
        }
    }

    /// <summary>Finishes what is due, then does nothing until <see cref="Resume"/>. False, and no pause: that took too long.</summary>
    public bool TryPause(TimeSpan longest)
    {
        var reached = new TaskCompletionSource();
        lock (_work)
            _pauseWanted = reached;
        PostAt(LeaseClock.Now, () =>
        {
            lock (_work)
                _paused |= _pauseWanted == reached;
            reached.SetResult();
        });
        if (reached.Task.Wait(longest))
            return true;
        Resume();
        return false;
    }

    public void Resume()
    {
        lock (_work)
        {
            (_paused, _pauseWanted) = (false, null);
            Monitor.Pulse(_work);
        }
    }

    /// <summary>Ends after what it is doing, for which this waits at most two seconds; what is not begun is dropped.</summary>
    public void Dispose()
    {
        lock (_work)
        {
            if (_ending)
                return;
            _ending = true;
            Monitor.Pulse(_work);
            if (_waiting)
                return; // it does nothing any more
        }

        _thread.Wait(TimeSpan.FromSeconds(2));
    }

    private void Run()
    {
        if (_realTime)
            RealTime.TryRaise(_priority);
        while (Next() is { } action)
            action();
    }

    /// <summary>Waits for what is due next; null: the end.</summary>
    private Action? Next()
    {
        lock (_work)
        {
            while (!_ending)
            {
                var wait = !_paused && _work.TryPeek(out _, out var next) ? TimeSpan.FromTicks(next.At - BootClock.Ticks) : LongestWait;
                if (wait <= TimeSpan.Zero)
                    return _work.Dequeue();
                _waiting = true;
                Monitor.Wait(_work, wait < LongestWait ? wait + TimeSpan.FromTicks(5_000) : LongestWait); // whole milliseconds, rounded down
                _waiting = false;
            }

            return null;
        }
    }
}
