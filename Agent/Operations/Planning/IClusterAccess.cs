using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>What <see cref="RequestPlanner"/> gets in different ways with and without a portal.</summary>
internal interface IClusterAccess
{
    INodeChannel Nodes { get; }

    /// <value>A change can be rolled out node by node.</value>
    bool CanStage { get; }

    Task<Situation> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Why the draft could not be committed now; null: it could.</summary>
    Task<PortalError?> RefusalAsync(ClusterTopology draft, CancellationToken cancellationToken);

    /// <summary>The stored events of one kind.</summary>
    Task<IReadOnlyList<ClusterEvent>> EventsAsync(string kind, CancellationToken cancellationToken);

    /// <summary>Runs a prediction, which takes a processor for itself.</summary>
    Task<T> PredictAsync<T>(Func<T> work, CancellationToken cancellationToken);
}
