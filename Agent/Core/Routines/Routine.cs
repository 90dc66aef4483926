using System.Runtime.CompilerServices;

namespace ClusterPortal.Agent.Core.Routines;

/// <summary>
/// A coroutine: a procedure with several waits, written with <c>await</c>. Unlike a task, it has no scheduler and never changes threads.
/// It continues inside the call that completes what it awaits, so a driver that calls from one thread needs no lock, and a seed repeats.
/// </summary>
[AsyncMethodBuilder(typeof(RoutineBuilder))]
public class Routine : INotifyCompletion
{
    private Action? _continuation;

    public bool IsCompleted { get; private set; }

    public Routine GetAwaiter() => this;

    public void GetResult()
    {
        if (!IsCompleted)
            throw new InvalidOperationException("The routine has not completed.");
    }

    public void OnCompleted(Action continuation) => _continuation += continuation;

    public void Complete()
    {
        IsCompleted = true;
        _continuation?.Invoke();
    }
}

[AsyncMethodBuilder(typeof(RoutineBuilder<>))]
public sealed class Routine<T> : Routine
{
    private T? _result;

    public new Routine<T> GetAwaiter() => this;

    public new T GetResult()
    {
        base.GetResult();
        return _result!;
    }

    public void Complete(T result)
    {
        _result = result;
        Complete();
    }

    /// <summary>For a caller that is no routine.</summary>
    public async Routine Then(Action<T> next) => next(await this);
}
