using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The clusters, groups and nodes that a portal has seen running.</summary>
public sealed class FirstStartStore(NpgsqlDataSource source)
{
    public async Task<ILookup<Guid, string>> ReadAsync(Guid[] clusters, CancellationToken cancellationToken)
    {
        await using var command = source.Command("SELECT cluster_id, subject FROM first_starts WHERE cluster_id = ANY($1)", clusters);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var rows = new List<(Guid Cluster, string Subject)>();
        while (await reader.ReadAsync(cancellationToken))
            rows.Add((reader.GetGuid(0), reader.GetString(1)));
        return rows.ToLookup(row => row.Cluster, row => row.Subject);
    }

    public async Task ChangeAsync(Guid cluster, string[] added, string[] removed, CancellationToken cancellationToken)
    {
        await using var command = source.Command(
            """
            WITH removed AS (DELETE FROM first_starts WHERE cluster_id = $1 AND subject = ANY($3))
            INSERT INTO first_starts SELECT $1, unnest($2::text[]) ORDER BY 2 ON CONFLICT DO NOTHING
            """,
            cluster, added, removed);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }
}
