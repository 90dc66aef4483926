using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>An operation that cannot be done, in words for the person who asked for it.</summary>
public sealed class OperationFailedException(Sentence reason) : Exception(reason.ToString())
{
    public Sentence Reason { get; } = reason;
}

/// <summary>A later request has withdrawn the goal of an operation, which therefore ends as cancelled.</summary>
public sealed class OperationWithdrawnException(Sentence reason) : Exception(reason.ToString())
{
    public Sentence Reason { get; } = reason;
}

/// <summary>One operation under way in this process: tells its progress, and hears when it is to end. Safe from any thread.</summary>
public sealed class OperationRun : IDisposable
{
    private static readonly TimeSpan LongestCheckpoint = TimeSpan.FromSeconds(2);

    private readonly Lock _changing = new();
    private readonly TimeProvider _time;
    private readonly Action<ClusterOperation> _told;
    private readonly CancellationTokenSource _ending;
    private TaskCompletionSource? _checkpoint;

    /// <param name="context">See <see cref="Context"/>.</param>
    /// <param name="told">Called with each change.</param>
    /// <param name="stopping">The portal ends.</param>
    public OperationRun(Guid clusterId, ClusterOperation first, string? context, TimeProvider time, Action<ClusterOperation> told, CancellationToken stopping)
    {
        (ClusterId, Now, Context, _time, _told) = (clusterId, first, context, time, told);
        _ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
    }

    public Guid ClusterId { get; }

    public ClusterOperation Now { get; private set; }

    /// <value>What another replica needs to go on with it, as JSON; null: it ends with this process.</value>
    public string? Context { get; private set; }

    /// <value>Who asked for its end; null: nobody.</value>
    public string? CancelledBy { get; private set; }

    /// <value>Someone cancelled it, the portal ends, or another replica has taken it over.</value>
    public CancellationToken Ending => _ending.Token;

    public void Cancel(string by)
    {
        CancelledBy ??= by;
        try
        {
            _ending.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // It has ended meanwhile.
        }
    }

    /// <summary>Another replica has it now.</summary>
    public void Lose() => _ending.Cancel();

    public void Tell(Func<ClusterOperation, ClusterOperation> change)
    {
        lock (_changing)
        {
            Now = change(Now);
            _told(Now);
        }
    }

    /// <summary>Sets or adds a step whose name is never translated, such as a node's.</summary>
    public void Step(string name, OperationState state, Sentence? detail = null) => Phase(Sentence.Verbatim(name), state, detail);

    /// <summary>Sets the step of that name, or adds it.</summary>
    public void Phase(Sentence name, OperationState state, Sentence? detail = null) => Tell(now =>
    {
        var step = new OperationStep(Sentence.Text(name), state, detail is null ? "" : Sentence.Text(detail), _time.GetUtcNow());
        var steps = now.Steps.ToList();
        var at = steps.FindIndex(s => s.Name == step.Name);
        if (at < 0)
            steps.Add(step);
        else if (steps[at].State != state || steps[at].Detail != step.Detail)
            steps[at] = step;
        return now with { Steps = steps };
    });

    internal void End(OperationState state, Sentence error) => Tell(now => now with { State = state, Error = Sentence.Text(error) });

    public void Find(IEnumerable<Sentence> findings) => Tell(now => now with { Findings = [.. now.Findings, .. findings.Select(Sentence.Text)] });

    /// <summary>A moment of waiting that ends with the operation.</summary>
    public Task PauseAsync(TimeSpan time) => Task.Delay(time, _time, Ending);

    /// <summary>
    /// Replaces the <see cref="Context"/> and waits until it is stored. It goes on after <see cref="LongestCheckpoint"/> all the same,
    /// because a cluster must not be left between two steps for want of the database. The runner stores it when that is back.
    /// </summary>
    /// <exception cref="OperationCanceledException">The operation is to end here, or belongs to another portal now.</exception>
    internal async Task CheckpointAsync(string context)
    {
        var stored = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_changing)
            (Context, _checkpoint) = (context, stored);
        await stored.Task.WaitAsync(LongestCheckpoint, _time, Ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Ending.ThrowIfCancellationRequested();
    }

    internal void Stored(string? context)
    {
        lock (_changing)
        {
            if (context == Context)
                _checkpoint?.TrySetResult();
        }
    }

    public void Dispose() => _ending.Dispose();
}
