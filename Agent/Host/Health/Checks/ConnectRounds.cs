using ClusterPortal.Agent.Linux.Connect;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>
/// Runs all connect checks and plain HTTP checks on one thread. Connects leave no garbage: at five thousand a second, the collector would
/// keep pausing the heartbeat's thread.
/// </summary>
internal sealed class ConnectRounds : IDisposable
{
    /// <summary>What is due within so many milliseconds begins together: fewer turns of the thread.</summary>
    private const int GrainMs = 10;

    /// <summary>Where the clock is not the system's, it is followed in such steps.</summary>
    private const int LongestWaitMs = 1_000;

    private readonly TimeProvider _time;
    private readonly ConnectPoll<ConnectWatch> _connects;
    private readonly PriorityQueue<ConnectWatch, long> _due = new();
    private readonly Action<ConnectWatch, int> _take;
    private readonly Lock _lock = new();
    private readonly List<ConnectWatch> _added = [];
    private Task? _thread;
    private bool _ending;

    /// <param name="atOnce">The most connects under way.</param>
    public ConnectRounds(TimeProvider time, int atOnce)
    {
        _time = time;
        _connects = new ConnectPoll<ConnectWatch>(atOnce);
        _take = (watch, errno) => _due.Enqueue(watch, watch.Ended(errno, Now));
    }

    private long Now => _time.GetElapsedTime(0).Ticks;

    /// <summary>Its first attempt begins at once. Callable from any thread.</summary>
    public void Add(ConnectWatch watch)
    {
        lock (_lock)
        {
            _added.Add(watch);
            _thread ??= Threads.Start("checks", Run);
        }

        _connects.Wake();
    }

    /// <summary>Ends after what the thread is doing.</summary>
    public void Dispose()
    {
        lock (_lock)
            _ending = true;
        _connects.Wake();
        _thread?.Wait();
        _connects.Dispose();
    }

    private void Run()
    {
        while (TakeAdded())
        {
            var wait = Math.Min(Begin(), _connects.Expire(Now, _take)) - Now;
            // Rounded up: a wait that ends too early is one for nothing.
            _connects.Wait((int)Math.Clamp((wait / TimeSpan.TicksPerMillisecond) + 1, 0, LongestWaitMs), _take);
        }
    }

    private bool TakeAdded()
    {
        lock (_lock)
        {
            foreach (var watch in _added)
                _due.Enqueue(watch, 0);
            _added.Clear();
            return !_ending;
        }
    }

    /// <summary>Begins what is due; gives the moment when something will be.</summary>
    private long Begin()
    {
        while (!_connects.IsFull && _due.TryPeek(out var watch, out var due))
        {
            var now = Now;
            if (due > now)
                return Math.Max(due, now + (GrainMs * TimeSpan.TicksPerMillisecond));
            _due.Dequeue();
            if (watch.HasEnded)
                continue;
            watch.Began(now);
            if (_connects.Begin(watch.Target.Server, watch, now + (watch.Target.Check.TimeoutMs * TimeSpan.TicksPerMillisecond)) is { } errno)
                _take(watch, errno);
        }

        return long.MaxValue;
    }
}
