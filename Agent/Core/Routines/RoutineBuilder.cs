using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace ClusterPortal.Agent.Core.Routines;

/// <summary>What the compiler calls in an async method that returns a <see cref="Routine"/>. An exception reaches the driver.</summary>
[SuppressMessage("Performance", "CA1822", Justification = "The compiler's pattern")]
public sealed class RoutineBuilder
{
    private IAsyncStateMachine? _machine;

    public Routine Task { get; } = new();

    public static RoutineBuilder Create() => new();

    public void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => (_machine = machine).MoveNext();

    public void SetStateMachine(IAsyncStateMachine machine) => _machine = machine;

    public void SetResult() => Task.Complete();

    public void SetException(Exception exception) => ExceptionDispatchInfo.Throw(exception);

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion where TMachine : IAsyncStateMachine => awaiter.OnCompleted(_machine!.MoveNext);

    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion where TMachine : IAsyncStateMachine =>
        throw new NotSupportedException("A routine may await only routines. A task would continue on another thread.");
}

/// <summary>The same with a result. The compiler does not accept inherited members.</summary>
[SuppressMessage("Design", "CA1000", Justification = "The compiler's pattern")]
public sealed class RoutineBuilder<T>
{
    private readonly RoutineBuilder _inner = new();

    public Routine<T> Task { get; } = new();

    [SuppressMessage("Design", "MA0018", Justification = "The compiler's pattern")]
    public static RoutineBuilder<T> Create() => new();

    public void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => _inner.Start(ref machine);

    public void SetStateMachine(IAsyncStateMachine machine) => _inner.SetStateMachine(machine);

    public void SetResult(T result) => Task.Complete(result);

    public void SetException(Exception exception) => _inner.SetException(exception);

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion where TMachine : IAsyncStateMachine => _inner.AwaitOnCompleted(ref awaiter, ref machine);

    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion where TMachine : IAsyncStateMachine =>
        _inner.AwaitUnsafeOnCompleted(ref awaiter, ref machine);
}
