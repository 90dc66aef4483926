using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// The last failure of each resource on this node. It outlasts the restart or move that follows, so that it can be read.
/// </summary>
internal sealed class ResourceFailures
{
    private const int Most = 64;

    private readonly Lock _writing = new();
    private volatile ResourceReport[] _failures = [];

    /// <value>Newest first; null: none. Readable from any thread.</value>
    public IReadOnlyList<ResourceReport>? All => _failures is [_, ..] failures ? failures : null;

    public void Note(ResourceReport report)
    {
        if (report.State is not (GroupState.Failed or GroupState.Blocked))
            return;
        lock (_writing)
            _failures = [report, .. _failures.Where(other => other.Resource != report.Resource).Take(Most - 1)];
    }
}
