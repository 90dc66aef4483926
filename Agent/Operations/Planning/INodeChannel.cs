using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>The way to a cluster's agents: the portal's hub, or the relay between members.</summary>
internal interface INodeChannel
{
    bool Reaches(string node);

    /// <summary>Null: no answer in time.</summary>
    Task<CommandResult?> AskAsync(string node, AgentCommand command, TimeSpan patience, CancellationToken cancellationToken);
}
