using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Asks nodes about one of their OCF or fence agents.</summary>
internal static class AgentDescriptions
{
    private const int MostNodes = 16;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The answers by node. A node that is slow or not connected gives none.</summary>
    public static async Task<IReadOnlyList<(string Node, AgentDescription Description)>> AskAsync(
        INodeChannel channel, string agent, IEnumerable<string> nodes, CancellationToken cancellationToken)
    {
        var command = new AgentCommand(Guid.Empty, AgentDescription.Verb) { Agent = agent };
        var answers = await Task.WhenAll(nodes.Where(channel.Reaches).Take(MostNodes).Select(async node =>
            (Node: node, (await channel.AskAsync(node, command, Patience, cancellationToken))?.Description)));
        return [.. answers.Where(a => a.Description is not null).Select(a => (a.Node, a.Description!))];
    }
}
