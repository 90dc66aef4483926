using System.Collections.Concurrent;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;

namespace ClusterPortal.Server.Agents;

/// <summary>Takes a connection's claim to an identity to the <see cref="CloneArbiter"/> of the replica that has its holder.</summary>
public sealed class IdentityClaims(
    AgentConnections connections, RemoteAgents remote, ForwardedCommands forwarded, CloneArbiter arbiter, LiveClusters live, Replica self,
    TimeProvider time)
{
    /// <summary>A replica that does not answer has probably ended, and holds nobody.</summary>
    private static readonly TimeSpan LongestAnswer = CloneArbiter.LongestWait + TimeSpan.FromSeconds(2);

    /// <summary>Longer than an agent that has moved normally stays in the roster of its previous replica.</summary>
    private static readonly TimeSpan RecheckEvery = TimeSpan.FromSeconds(3);

    /// <summary>The incarnation that another replica refused last, for each agent.</summary>
    private readonly ConcurrentDictionary<Guid, string?> _refused = new();

    internal bool IsHeld(AgentRecord agent) => connections.Of(agent.Id) is not null || ReplicaOf(agent) is not null;

    /// <summary>The address of the machine that keeps the identity; null: the claimant may have it.</summary>
    internal async Task<string?> HolderAgainstAsync(AgentConnection claimant, CancellationToken cancellationToken)
    {
        var agent = claimant.Agent;
        if (connections.Of(agent.Id) is { } holder)
            return await arbiter.KeepsAsync(holder, claimant.Origin, cancellationToken) ? holder.Origin.Address : null;

        // An agent whose replica has failed must not wait for that replica.
        var shown = live.Find(agent.ClusterId)?.Snapshots.Now.Nodes.FirstOrDefault(n => n.Name == agent.Node)?.Report?.Incarnation;
        var hasMoved = shown == claimant.Origin.Incarnation && _refused.GetValueOrDefault(agent.Id) != shown;
        return !hasMoved && ReplicaOf(agent) is { } replica ? await AskAsync(replica, claimant, cancellationToken) : null;
    }

    /// <summary>
    /// Two machines that connect to different replicas at the same moment are both let in. The replica with the higher id then makes
    /// the claim for its own. Called with each report, which it never delays.
    /// </summary>
    internal void Recheck(AgentConnection connection)
    {
        if (ReplicaOf(connection.Agent) is not { } replica || replica > self.Id || connection.Origin.Incarnation is null)
        {
            connection.UndisputedAt = time.GetTimestamp();
        }
        else if (time.GetElapsedTime(connection.UndisputedAt) > RecheckEvery && connection.Recheck.IsCompleted)
        {
            connection.UndisputedAt = time.GetTimestamp();
            connection.Recheck = CloseIfRefusedAsync(replica, connection);
        }
    }

    private async Task CloseIfRefusedAsync(Guid replica, AgentConnection connection)
    {
        if (await AskAsync(replica, connection, CancellationToken.None) is not null)
            connection.Context.Abort(); // its next hello is answered with the reason
    }

    private async Task<string?> AskAsync(Guid replica, AgentConnection claimant, CancellationToken cancellationToken)
    {
        var (agent, claim) = (claimant.Agent, claimant.Origin.ToClaim());
        var answer = await forwarded.AskAsync(replica, agent.ClusterId, agent.Node, claim, LongestAnswer, cancellationToken);
        if (answer is not { Ok: true, Findings: [var holder] })
            return null;
        _refused[agent.Id] = claimant.Origin.Incarnation;
        return holder;
    }

    /// <summary>Replicas do not share their probes.</summary>
    private Guid? ReplicaOf(AgentRecord agent) => agent.IsProbe ? null : remote.ReplicaOf(agent.ClusterId, agent.Node);
}
