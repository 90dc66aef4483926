using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>Asks a node's agent to do something, whichever replica it is connected to.</summary>
public sealed class AgentCommands(AgentConnections connections, RemoteAgents remote, ForwardedCommands forwarded, LiveClusters live)
{
    /// <summary>The agent's own answer; with an error when it refuses or has found something wrong, an error alone when it cannot be reached or says nothing in time.</summary>
    public async Task<Answer<CommandResult>> AskAsync(Guid clusterId, string node, AgentCommand command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var asked = command with { Id = Guid.NewGuid() };
        CommandResult? result;
        if (connections.Of(clusterId, node) is { } connection)
            result = await connections.ExecuteAsync(connection, asked, timeout, cancellationToken);
        else if (remote.ReplicaOf(clusterId, node) is { } replica)
            result = await forwarded.AskAsync(replica, clusterId, node, asked, timeout, cancellationToken);
        else
            return Answers.Not<CommandResult>(Codes.Unreachable, $"The agent of {node} is not connected to the portal. On the node itself: clusterportal-agent {command.Verb}.");
        if (result is not null && live.Find(clusterId) is { } cluster)
            result = cluster.Redactor.Clean(result);
        return result switch
        {
            null => Answers.Not<CommandResult>(Codes.Unreachable, $"The agent of {node} did not answer within {timeout.TotalSeconds:0} s. It may still have run the command; check the cluster's status."),
            { Ok: false } => new(result, PortalError.Of(Codes.Conflict, result.Error is { } error
                ? (Sentence)$"{error}"
                : $"{node} found a problem.")),
            _ => Answers.Ok(result),
        };
    }
}
