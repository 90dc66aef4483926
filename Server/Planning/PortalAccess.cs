using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>A cluster as the portal has it: in PostgreSQL, in memory and on the agent hub.</summary>
internal sealed class PortalAccess(
    LiveCluster cluster, Situations situations, TopologyService topologies, EventStore events, WhatIfService whatIf,
    AgentCommands commands) : IClusterAccess
{
    public INodeChannel Nodes => new HubChannel(cluster, commands);

    public bool CanStage => true;

    public Task<Situation> ReadAsync(CancellationToken cancellationToken) => situations.OfAsync(cluster, cancellationToken);

    public Task<PortalError?> RefusalAsync(ClusterTopology draft, CancellationToken cancellationToken) =>
        topologies.RefusalAsync(cluster, draft, cancellationToken);

    public async Task<IReadOnlyList<ClusterEvent>> EventsAsync(string kind, CancellationToken cancellationToken) =>
        (await events.PageAsync(cluster.Head.Id, cluster.Head.Name, new(Kind: kind, Limit: EventStore.MaxPage), cancellationToken)).Events;

    public Task<T> PredictAsync<T>(Func<T> work, CancellationToken cancellationToken) => whatIf.AloneAsync(work, cancellationToken);
}
