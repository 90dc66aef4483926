using System.Collections.Concurrent;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>Commands for agents that are connected to another replica: left in the database, answered there.</summary>
public sealed class ForwardedCommands(
    ReplicaStore store, AgentConnections connections, CloneArbiter arbiter, Replica self, TimeProvider time)
{
    /// <summary>Longer than any command takes an agent; who asked gives up on its own.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);

    private readonly ConcurrentDictionary<Guid, TaskCompletionSource> _waiting = new();

    /// <summary>The agent's answer; null: none came in time.</summary>
    public async Task<CommandResult?> AskAsync(Guid replica, Guid clusterId, string node, AgentCommand command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var answered = _waiting[command.Id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await store.ForwardAsync(replica, clusterId, node, command, cancellationToken);
            await answered.Task.WaitAsync(timeout, time, cancellationToken);
            return await store.ResultAsync(command.Id, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException || Database.IsAway(e))
        {
            return null;
        }
        finally
        {
            _waiting.TryRemove(command.Id, out _);
        }
    }

    /// <summary>A replica says: this command waits for <paramref name="replica"/>, or with an empty id, it is answered.</summary>
    public void Heard(Guid command, Guid replica)
    {
        if (_waiting.TryGetValue(command, out var waiting) && replica == Guid.Empty)
            waiting.TrySetResult();
        else if (replica == self.Id)
            _ = DoAsync(command);
    }

    private async Task DoAsync(Guid id)
    {
        try
        {
            if (await store.TakeAsync(id, CancellationToken.None) is not { } taken)
                return;
            var result = connections.Of(taken.ClusterId, taken.Node) switch
            {
                null => new CommandResult(false, $"The agent of {taken.Node} has disconnected."),
                var holder when taken.Command.Verb == CloneArbiter.Verb => await arbiter.AnswerAsync(holder, taken.Command),
                var connection => await connections.ExecuteAsync(connection, taken.Command, Longest, CancellationToken.None),
            };
            if (result is not null)
                await store.AnswerAsync(id, result, CancellationToken.None);
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            // Who asked gives up in time.
        }
    }
}
