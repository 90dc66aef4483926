using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Agent.Linux.Processes;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Platform.Scheduling;

/// <summary>
/// The thread on which routines of the core run, and the two ways between it and calls that block. It starts when needed.
/// </summary>
internal sealed class RoutineThread(string name) : IRoutineClock, IDisposable
{
    private readonly Lazy<Worker> _worker = new(() => new(name));
    private readonly CancellationTokenSource _end = new();

    public ErrorGuard Guard { get; set; } = new(name, NullLogger.Instance);

    public Instant Now => LeaseClock.Now;

    public CancellationToken Ending => _end.Token;

    public void After(TimeSpan delay, Action action) => _worker.Value.PostAt(delay > TimeSpan.Zero ? Now + delay : Instant.Past, action);

    /// <summary>From another thread.</summary>
    /// <param name="unfinished">The result if the agent ends first.</param>
    public T Wait<T>(Func<Routine<T>> routine, T unfinished)
    {
        var result = new TaskCompletionSource<T>();
        using var ending = Ending.Register(() => result.TrySetResult(unfinished));
        After(TimeSpan.Zero, () => _ = routine().Then(value => result.TrySetResult(value)));
        return result.Task.Result;
    }

    /// <summary>Runs a call that may block, on a thread of its own.</summary>
    /// <param name="failed">The result of a call that throws, from the error's message. It must claim no success.</param>
    public Routine<T> Offload<T>(Func<T> call, Func<string, T> failed)
    {
        var routine = new Routine<T>();
        _ = Threads.Start(name + " call", Run);
        return routine;

        void Run()
        {
            var result = Guard.Run(call, failed);
            After(TimeSpan.Zero, () => routine.Complete(result));
        }
    }

    /// <summary>The thread ends first, so that no routine takes a cancelled call for a failure.</summary>
    public void Dispose()
    {
        _worker.Value.Dispose();
        _end.Cancel();
    }
}
