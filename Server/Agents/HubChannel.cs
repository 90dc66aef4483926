using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>The connected agents of one cluster.</summary>
internal sealed class HubChannel(LiveCluster cluster, AgentCommands commands) : INodeChannel
{
    public bool Reaches(string node) => cluster.Snapshots.Now.Nodes.Any(one => one.Name == node && one.Connected);

    public async Task<CommandResult?> AskAsync(string node, AgentCommand command, TimeSpan patience,
        CancellationToken cancellationToken) =>
        (await commands.AskAsync(cluster.Head.Id, node, command, patience, cancellationToken)).Value;
}
