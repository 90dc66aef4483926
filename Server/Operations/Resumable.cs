namespace ClusterPortal.Server.Operations;

/// <summary>One of several kinds that the same service resumes.</summary>
internal sealed class Resumable(string kind, Func<OperationRun, Task> resume) : IResumable
{
    public string Kind => kind;

    public Task ResumeAsync(OperationRun run) => resume(run);
}
