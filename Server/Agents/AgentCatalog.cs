using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>Asks a cluster's nodes about their OCF and fence agents, which the portal's own machine may not have.</summary>
public sealed class AgentCatalog(AgentCommands commands)
{
    private const int MostNodes = 16;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The answers by node. A node that is not connected, is slow or runs an older agent gives none.</summary>
    /// <param name="wanted">Which nodes to ask.</param>
    public async Task<IReadOnlyList<(string Node, AgentDescription Description)>> AskAsync(
        LiveCluster cluster, string agent, Func<string, bool> wanted, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var command = new AgentCommand(Guid.Empty, AgentDescription.Verb) { Agent = agent };
        var nodes = cluster.Snapshots.Now.Nodes.Where(n => n.Connected).Select(n => n.Name).Where(wanted).Take(MostNodes);
        var answers = await Task.WhenAll(nodes.Select(async node =>
            (Node: node, (await commands.AskAsync(cluster.Head.Id, node, command, Patience, cancellationToken)).Value?.Description)));
        return [.. answers.Where(a => a.Description is not null).Select(a => (a.Node, a.Description!))];
    }

    /// <summary>As the first node that has the agent describes it; null if no node answers.</summary>
    public async Task<AgentDescription?> DescribeAsync(LiveCluster cluster, string agent, CancellationToken cancellationToken) =>
        (await AskAsync(cluster, agent, _ => true, cancellationToken)).Select(a => a.Description)
        .OrderBy(d => d.Metadata is null).ThenBy(d => !d.Installed).FirstOrDefault();
}
