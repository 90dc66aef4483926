namespace ClusterPortal.Benchmarks.Calls;

/// <summary>One row of "bench calls". It throws if it does not succeed.</summary>
internal sealed record Call(string Name, Func<Task> Run)
{
    /// <value>Comes before each run, and is not timed.</value>
    public Func<Task> Prepare { get; init; } = () => Task.CompletedTask;

    /// <value>Comes after each run, and is not timed.</value>
    public Func<Task> CleanUp { get; init; } = () => Task.CompletedTask;

    /// <value>The nodes get a new revision, and are still busy with it when the call returns.</value>
    public bool IsChange { get; init; }
}
