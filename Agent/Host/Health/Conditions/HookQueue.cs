using System.Diagnostics;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Runs the hooks of one group one after the other, in the order of its transitions. Safe from any thread.</summary>
/// <param name="grace">How long a hook may hold up the hooks of a later transition before it is killed.</param>
/// <param name="failed">Gets the hook and the reason.</param>
internal sealed class HookQueue(HookProcess process, TimeSpan grace, Action<NotifyHook, Sentence> failed)
{
    private const int MostWaiting = 64;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BeforeKill = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Queue<Entry> _waiting = new();
    private long _transitions;
    private volatile bool _busy;
    private volatile bool _allStarted = true;

    /// <value>No hook waits or runs.</value>
    public bool Idle => !_busy;

    /// <value>No hook waits, though the last one may still run.</value>
    public bool AllStarted => _allStarted;

    /// <summary>Queues the hooks of one transition.</summary>
    /// <param name="ended">Called for each that has ended or is skipped. Must not block.</param>
    public void Add(IEnumerable<(NotifyHook Hook, ProgramCall Call)> hooks, Action? ended)
    {
        lock (_lock)
        {
            _transitions++;
            foreach (var (hook, call) in hooks)
            {
                if (_waiting.Count == MostWaiting)
                    Skip(_waiting.Dequeue());
                _waiting.Enqueue(new Entry(hook, call, _transitions, Stopwatch.GetTimestamp(), ended));
                _allStarted = false;
            }

            if (_busy || _waiting.Count == 0)
                return;
            _busy = true;
            _ = Threads.Call("hooks", Drain);
        }
    }

    /// <summary>False if the condition is still not met after that time.</summary>
    public static bool WaitUntil(Func<bool> condition, TimeSpan longest) => Polling.Until(condition, longest, Poll);

    private void Drain()
    {
        process.Inherit();
        Supervise(transition: 0, ended: wait => WaitUntil(() => !process.Runs, wait), terminate: () => process.Send(Signal.Terminate));
        while (Next() is { } entry)
        {
            using var end = new CancellationTokenSource();
            var running = Threads.Call("hook", () => Execute(entry, end.Token));
            Supervise(entry.Transition, running.Wait, end.Cancel);
            running.Wait();
            entry.Ended?.Invoke();
            process.Ended();
        }
    }

    /// <summary>Waits for the running hook, and kills it once a later transition has waited for it for the grace time.</summary>
    private void Supervise(long transition, Func<TimeSpan, bool> ended, Action terminate)
    {
        while (!Superseded(transition))
        {
            if (ended(Poll))
                return;
        }

        if (ended(grace))
            return;
        terminate();
        if (ended(BeforeKill))
            return;
        process.Send(Signal.Kill);
        ended(BeforeKill);
    }

    private bool Superseded(long transition)
    {
        lock (_lock)
            return _waiting.Any(entry => entry.Transition > transition);
    }

    // Without the skipping, slow hooks of a group that flaps would fall further and further behind.
    private Entry? Next()
    {
        lock (_lock)
        {
            while (_waiting.TryDequeue(out var entry))
            {
                if (Stopwatch.GetElapsedTime(entry.Queued) < grace
                    || !_waiting.Any(later => later.Transition > entry.Transition && later.Hook.On == entry.Hook.On))
                    return entry;
                Skip(entry);
            }

            (_allStarted, _busy) = (true, false);
            return null;
        }
    }

    private void Execute(Entry entry, CancellationToken end)
    {
        var call = entry.Call with { Started = Started };
        if (UserCommand.Run(call, entry.Hook.User, TimeSpan.FromMilliseconds(entry.Hook.TimeoutMs), end).Failure is { } trouble)
        {
            failed(entry.Hook, end.IsCancellationRequested
                ? (Sentence)$"killed, because the hooks of a later event had waited {grace.TotalSeconds:0} s for it"
                : trouble);
        }
    }

    private void Started(int id)
    {
        process.Started(id);
        lock (_lock)
            _allStarted = _waiting.Count == 0;
    }

    private void Skip(Entry entry)
    {
        failed(entry.Hook, $"skipped, because {_waiting.Count} newer hooks are waiting");
        entry.Ended?.Invoke();
    }

    private sealed record Entry(NotifyHook Hook, ProgramCall Call, long Transition, long Queued, Action? Ended);
}
