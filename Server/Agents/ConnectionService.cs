using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>Reads the connections of a virtual service from its director. The portal keeps no history of them.</summary>
public sealed class ConnectionService(LiveClusters live, AgentCommands commands)
{
    public async Task<Answer<ConnectionList>> ReadAsync(
        string cluster, string service, ConnectionFilter filter, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } found)
            return Answers.NoCluster<ConnectionList>(cluster);
        var query = new ConnectionQuery(found.Snapshots.Now, new HubChannel(found, commands));
        return await query.ReadAsync(service, filter, cancellationToken);
    }
}
