using ClusterPortal.Agent.Core.Execution;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

internal sealed record DomainState(ResourceWord Word)
{
    /// <value>It exists, but will never run again: it has crashed, or is the stale copy of a migration. Only destroy ends it.</value>
    public bool Defunct { get; init; }

    /// <value>It is up and not paused, so it is not the waiting copy of a migration.</value>
    public bool Executes { get; init; }
}
