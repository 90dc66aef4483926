using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>Asks a cluster's nodes about their OCF and fence agents, which the portal's own machine may not have.</summary>
public sealed class AgentCatalog(AgentCommands commands)
{
    /// <summary>As the first node that has the agent describes it; null if no node answers.</summary>
    public async Task<AgentDescription?> DescribeAsync(LiveCluster cluster, string agent, CancellationToken cancellationToken) =>
        (await AgentDescriptions.AskAsync(
            new HubChannel(cluster, commands), agent, cluster.Snapshots.Now.Nodes.Select(node => node.Name), cancellationToken))
        .Select(a => a.Description).OrderBy(d => d.Metadata is null).ThenBy(d => !d.Installed).FirstOrDefault();
}
