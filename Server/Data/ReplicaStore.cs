using ClusterPortal.Shared.Contracts;
using Npgsql;
using NpgsqlTypes;

namespace ClusterPortal.Server.Data;

/// <summary>What an agent said last, for replicas that it is not connected to.</summary>
/// <param name="Report">Null: connected, and nothing reported yet.</param>
public sealed record SharedReport(Guid ClusterId, string Node, NodeReport? Report);

/// <summary>What portals that share a database tell each other about the agents connected to each: reports, and commands passed on.</summary>
public sealed class ReplicaStore(NpgsqlDataSource source, Replica replica, ClusterKeys keys)
{
    /// <summary>A replica or a report that is older than this counts no more. By the database's clock.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Kept = TimeSpan.FromMinutes(5);

    /// <summary>Says that this replica lives; answers whether others do.</summary>
    public async Task<bool> BeatAsync(CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand(
            """
            WITH me AS (INSERT INTO replicas (id, seen_at) VALUES ($1, now()) ON CONFLICT (id) DO UPDATE SET seen_at = now()),
                 gone AS (DELETE FROM replicas WHERE seen_at < now() - $3),
                 answered AS (DELETE FROM forwarded_commands WHERE at < now() - $3)
            SELECT EXISTS (SELECT 1 FROM replicas WHERE id <> $1 AND seen_at > now() - $2)
            """);
        Add(command, replica.Id, Fresh, Kept);
        return (bool)(await command.ExecuteScalarAsync(cancellationToken))!;
    }

    public async Task ShareAsync(IReadOnlyList<SharedReport> reports, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(reports);
        await using var command = source.CreateCommand(
            """
            INSERT INTO shared_reports (cluster_id, node, replica, seen_at, report)
            SELECT r.cluster_id, r.node, $1, now(), r.report FROM unnest($2::uuid[], $3::text[], $4::text[]) AS r(cluster_id, node, report) ORDER BY 1, 2
            ON CONFLICT (cluster_id, node) DO UPDATE SET replica = $1, seen_at = now(), report = excluded.report
            """);
        Add(command, replica.Id, reports.Select(r => r.ClusterId).ToArray(), reports.Select(r => r.Node).ToArray(), reports.Select(r => r.Report is null ? null : StoredJson.Write(r.Report)).ToArray());
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>What agents of other replicas said lately.</summary>
    public async Task<IReadOnlyList<SharedReport>> ReadAsync(CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand("SELECT cluster_id, node, report FROM shared_reports WHERE replica <> $1 AND seen_at > now() - $2");
        Add(command, replica.Id, Fresh);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var reports = new List<SharedReport>();
        while (await reader.ReadAsync(cancellationToken))
            reports.Add(new(reader.GetGuid(0), reader.GetString(1), reader.IsDBNull(2) ? null : StoredJson.Read<NodeReport>(reader.GetString(2))));
        return reports;
    }

    /// <summary>The other replica that a node's agent is connected to; null: none.</summary>
    public async Task<Guid?> ReplicaOfAsync(Guid clusterId, string node, CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand("SELECT replica FROM shared_reports WHERE cluster_id = $1 AND node = $2 AND replica <> $3 AND seen_at > now() - $4");
        Add(command, clusterId, node, replica.Id, Fresh);
        return (Guid?)await command.ExecuteScalarAsync(cancellationToken);
    }

    /// <summary>Leaves a command for an agent with the replica that has its connection.</summary>
    public async Task ForwardAsync(Guid to, Guid clusterId, string node, AgentCommand forwarded, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(forwarded);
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
            command.Parameters.Add(value is string?[] texts ? new() { Value = texts, NpgsqlDbType = NpgsqlDbType.Array | NpgsqlDbType.Text } : new() { Value = value });
    }
}
