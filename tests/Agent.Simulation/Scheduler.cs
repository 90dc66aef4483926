namespace ClusterPortal.Agent.Simulation;

/// <summary>One queue of everything that will happen, in the true time that no node can see.</summary>
public sealed class Scheduler
{
    /// <summary>Bits of the key for the order within one tick; 39 are left for the time: fifteen hours.</summary>
    private const int OrderBits = 24;

    private readonly PriorityQueue<Action, long> _queue = new();
    private long _order;

    /// <summary>Ticks of 100 ns since the start.</summary>
    public long Now { get; private set; }

    public long Executed { get; private set; }

    /// <value>Called after everything that happens, so that it misses no state however short.</value>
    public Action? AfterEach { get; set; }

    public void At(long time, Action action) =>
        _queue.Enqueue(action, (Math.Max(time, Now) << OrderBits) | (_order++ & ((1 << OrderBits) - 1)));

    public void After(TimeSpan delay, Action action) => At(Now + delay.Ticks, action);

    /// <summary>Everything up to and at the time.</summary>
    public void RunUntil(long time)
    {
        while (_queue.TryPeek(out _, out var key) && key >> OrderBits <= time)
        {
            var action = _queue.Dequeue();
            Now = key >> OrderBits;
            Executed++;
            action();
            AfterEach?.Invoke();
        }

        Now = time;
    }
}
