using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>A summary of everything in a database, which is the same in every version of PostgreSQL.</summary>
internal static class DatabaseContents
{
    private const string Tables = """
        SELECT format('%I.%I', schemaname, tablename) FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')
        """;

    private const string Sequences = "SELECT format('%I.%I is at %s', schemaname, sequencename, last_value) FROM pg_sequences";

    /// <summary>A line for each table, with its number of rows and a hash of them, and one for each sequence.</summary>
    public static async Task<HashSet<string>> ReadAsync(string connectionString, CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection(connectionString + ";Pooling=false;Command Timeout=3600;Timezone=UTC");
        await connection.OpenAsync(cancellationToken);
        var lines = (await ColumnAsync(Sequences)).ToHashSet(StringComparer.Ordinal);
        foreach (var table in await ColumnAsync(Tables))
        {
            // The sum does not depend on the order of the rows.
            var summary = await ColumnAsync($"""
                SELECT format('%s rows, hash %s', count(*),
                  sum(('x' || left(encode(sha256(convert_to(whole_row::text, 'UTF8')), 'hex'), 15))::bit(60)::bigint))
                FROM {table} whole_row
                """);
            lines.Add($"{table} has {summary[0]}");
        }

        return lines;

        async Task<List<string>> ColumnAsync(string query)
        {
#pragma warning disable CA2100 // The server itself has quoted the names of the tables.
            await using var command = new NpgsqlCommand(query, connection);
#pragma warning restore CA2100
            await using var reader = await command.ExecuteReaderAsync(cancellationToken);
            List<string> values = [];
            while (await reader.ReadAsync(cancellationToken))
                values.Add(reader.GetString(0));
            return values;
        }
    }
}
