using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>A cluster as one of its nodes has just read it from the members.</summary>
/// <param name="topology">The one in force, with its secrets if a draft has them too.</param>
internal sealed class MemberAccess(ClusterStatus status, ClusterTopology topology, INodeChannel nodes) : IClusterAccess
{
    public INodeChannel Nodes => nodes;

    public bool CanStage => false;

    public Task<Situation> ReadAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            new Situation(status.WithoutWatch(), topology, new Dictionary<long, ClusterTopology>(), _ => status.Cluster.Revision));

    /// <summary>The guards judge only by the nodes that report.</summary>
    public Task<PortalError?> RefusalAsync(ClusterTopology draft, CancellationToken cancellationToken) =>
        Task.FromResult(ChangeGuards.Refusal(topology, draft, status with { Nodes = [.. status.Nodes.Where(n => n.Report is not null)] }));

    public Task<IReadOnlyList<ClusterEvent>> EventsAsync(string kind, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<ClusterEvent>>([.. status.RecentEvents.Where(e => e.Kind == kind)]);

    public Task<T> PredictAsync<T>(Func<T> work, CancellationToken cancellationToken) =>
        Task.Run(work, cancellationToken).WaitAsync(cancellationToken);
}
