using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>The connected agents of one cluster, for one request.</summary>
internal sealed class HubChannel(LiveCluster cluster, AgentCommands commands) : INodeChannel
{
    /// <summary>Read once, because a new report makes the next reader judge the whole cluster again.</summary>
    private readonly Lazy<IReadOnlyList<NodeStatus>> _nodes = new(() => cluster.Snapshots.Now.Nodes);

    public bool Reaches(string node) => _nodes.Value.Any(one => one.Name == node && one.Connected);

    public async Task<CommandResult?> AskAsync(string node, AgentCommand command, TimeSpan patience,
        CancellationToken cancellationToken) =>
        (await commands.AskAsync(cluster.Head.Id, node, command, patience, cancellationToken)).Value;
}
