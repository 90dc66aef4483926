using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Commands for agents that are connected to another replica, and their answers.</summary>
public sealed class ReplicaStore(NpgsqlDataSource source, Replica replica, ClusterKeys keys)
{
    /// <summary>Leaves a command for an agent with the replica that has its connection.</summary>
    public async Task ForwardAsync(Guid to, Guid clusterId, string node, AgentCommand forwarded, CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand(
            """
            WITH put AS (INSERT INTO forwarded_commands (id, replica, cluster_id, node, at, command) VALUES ($1, $2, $3, $4, now(), $5))
            SELECT pg_notify($6, $7)
            """);
        Add(command, forwarded.Id, to, clusterId, node, keys.SealText(StoredJson.Write(forwarded)), Notifications.Channel, $"{Notifications.Command} {forwarded.Id} {to}");
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>The command that was left for this replica; null: there is none, or it was answered.</summary>
    public async Task<(Guid ClusterId, string Node, AgentCommand Command)?> TakeAsync(Guid id, CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand("SELECT cluster_id, node, command FROM forwarded_commands WHERE id = $1 AND replica = $2 AND result IS NULL");
        Add(command, id, replica.Id);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        return await reader.ReadAsync(cancellationToken) ? (reader.GetGuid(0), reader.GetString(1), StoredJson.Read<AgentCommand>(keys.OpenText(reader.GetString(2)))) : null;
    }

    public async Task AnswerAsync(Guid id, CommandResult result, CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand("WITH put AS (UPDATE forwarded_commands SET result = $2 WHERE id = $1) SELECT pg_notify($3, $4)");
        Add(command, id, keys.SealText(StoredJson.Write(result)), Notifications.Channel, $"{Notifications.Command} {id} {Guid.Empty}");
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public async Task<CommandResult?> ResultAsync(Guid id, CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand("SELECT result FROM forwarded_commands WHERE id = $1");
        Add(command, id);
        return await command.ExecuteScalarAsync(cancellationToken) is string text ? StoredJson.Read<CommandResult>(keys.OpenText(text)) : null;
    }

    private static void Add(NpgsqlCommand command, params ReadOnlySpan<object> values)
    {
        foreach (var value in values)
            command.Parameters.Add(new() { Value = value });
    }
}
