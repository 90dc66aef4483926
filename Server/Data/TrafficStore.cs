using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Traffic by the minute, in a table without write-ahead log, and by the quarter of an hour, in a durable one.</summary>
public sealed class TrafficStore(NpgsqlDataSource source)
{
    internal const string Minutes = "traffic_minutes";
    internal const string Quarters = "traffic_quarters";

    private const string Columns = "cluster_id, service, at, node, samples, content";
    private const string Range = "WHERE cluster_id = $1 AND service = $2 AND at >= $3 AND at < $4 ORDER BY at";

    // In the order of the key, so that two replicas cannot deadlock.
    private const string Insert = $"AS t ({Columns}) SELECT * FROM "
        + "unnest($1::uuid[], $2::text[], $3::timestamptz[], $4::text[], $5::int[], $6::bytea[]) ORDER BY 1, 2, 3, 4 "
        + "ON CONFLICT (cluster_id, service, at, node) DO ";

    public Task AddMinutesAsync(IReadOnlyList<TrafficRow> rows, CancellationToken cancellationToken) => AddAsync(
        $"INSERT INTO {Minutes} {Insert} UPDATE SET samples = excluded.samples, content = excluded.content "
            + "WHERE excluded.samples > t.samples",
        rows, cancellationToken);

    public Task AddQuartersAsync(IReadOnlyList<TrafficRow> rows, CancellationToken cancellationToken) =>
        AddAsync($"INSERT INTO {Quarters} {Insert} NOTHING", rows, cancellationToken);

    /// <summary>Oldest first.</summary>
    public ValueTask<List<TrafficRow>> MinutesAsync(Guid cluster, string service, TimeRange range, CancellationToken cancellationToken) =>
        InRangeAsync(Minutes, cluster, service, range, cancellationToken);

    /// <summary>Oldest first.</summary>
    public ValueTask<List<TrafficRow>> QuartersAsync(Guid cluster, string service, TimeRange range, CancellationToken cancellationToken) =>
        InRangeAsync(Quarters, cluster, service, range, cancellationToken);

    /// <summary>The first minute of any service from this time on; null: there is none.</summary>
    public async Task<DateTimeOffset?> FirstMinuteAsync(DateTimeOffset from, CancellationToken cancellationToken)
    {
        await using var command = source.Command($"SELECT min(at) FROM {Minutes} WHERE at >= $1", from);
        return await command.ExecuteScalarAsync(cancellationToken) is DateTime at ? new DateTimeOffset(at, TimeSpan.Zero) : null;
    }

    /// <summary>The minutes of a quarter, service by service, unless the service has that quarter already.</summary>
    public IAsyncEnumerable<TrafficRow> NotAddedUpAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellationToken) =>
        ReadAsync(
            $"""
            SELECT {Columns} FROM {Minutes} m WHERE at >= $1 AND at < $2
              AND NOT EXISTS (SELECT 1 FROM {Quarters} q WHERE (q.cluster_id, q.service, q.at) = (m.cluster_id, m.service, $1))
            ORDER BY cluster_id, service
            """,
            [from, to], cancellationToken);

    /// <summary>Deletes what is too old, and the oldest rows of a cluster that exceeds the size in a table.</summary>
    public async Task ForgetAsync(
        DateTimeOffset minutesBefore, DateTimeOffset quartersBefore, long mostBytes, CancellationToken cancellationToken)
    {
        foreach (var (table, before) in new[] { (Minutes, minutesBefore), (Quarters, quartersBefore) })
        {
            await using var old = source.Command($"DELETE FROM {table} WHERE at < $1", before);
            await old.ExecuteNonQueryAsync(cancellationToken);
            await using var excess = source.Command(
                $"""
                DELETE FROM {table} t USING (
                  SELECT cluster_id, max(at) AS at FROM (
                    SELECT cluster_id, at, sum(sum(pg_column_size(content))) OVER (PARTITION BY cluster_id ORDER BY at DESC) AS bytes
                    FROM {table} GROUP BY cluster_id, at) AS sized
                  WHERE bytes > $1 GROUP BY cluster_id) AS excess
                WHERE t.cluster_id = excess.cluster_id AND t.at <= excess.at
                """,
                mostBytes);
            await excess.ExecuteNonQueryAsync(cancellationToken);
        }
    }

    /// <summary>The starts of a group up to a time, and the orders for it, newest first.</summary>
    public async Task<IReadOnlyList<GroupStep>> StepsAsync(
        Guid cluster, string group, DateTimeOffset to, int limit, CancellationToken cancellationToken)
    {
        await using var command = source.Command(
            """
            SELECT at, node, kind, coalesce(data->>'cause', '') FROM events
            WHERE cluster_id = $1 AND kind = ANY($2) AND data->>'group' = $3 AND at <= $4
            ORDER BY "order" DESC, id DESC LIMIT $5
            """,
            cluster, (string[])[EventKind.GroupStarted, EventKind.OrderGiven], group, to, limit);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var steps = new List<GroupStep>();
        while (await reader.ReadAsync(cancellationToken))
            steps.Add(new(new(reader.GetDateTime(0), TimeSpan.Zero), reader.GetString(1), reader.GetString(2), reader.GetString(3)));
        return steps;
    }

    private ValueTask<List<TrafficRow>> InRangeAsync(
        string table, Guid cluster, string service, TimeRange range, CancellationToken cancellationToken)
    {
        return ReadAsync($"SELECT {Columns} FROM {table} {Range}", [cluster, service, range.From, range.To], cancellationToken)
            .ToListAsync(cancellationToken);
    }

    private async Task AddAsync(string sql, IReadOnlyList<TrafficRow> rows, CancellationToken cancellationToken)
    {
        // One statement must not touch a row twice, and a clock that steps back yields a minute again.
        foreach (var batch in rows.DistinctBy(r => (r.ClusterId, r.Service, r.At, r.Node)).Chunk(2_000))
        {
            await using var command = source.Command(sql, Column(r => r.ClusterId), Column(r => r.Service), Column(r => r.At),
                Column(r => r.Node), Column(r => r.Samples), Column(r => r.Content));
            await command.ExecuteNonQueryAsync(cancellationToken);

            T[] Column<T>(Converter<TrafficRow, T> of) => Array.ConvertAll(batch, of);
        }
    }

    private async IAsyncEnumerable<TrafficRow> ReadAsync(
        string sql, object[] values, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var command = source.Command(sql, values);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        while (await reader.ReadAsync(cancellationToken))
        {
            yield return new(reader.GetGuid(0), reader.GetString(1), new(reader.GetDateTime(2), TimeSpan.Zero), reader.GetString(3),
                reader.GetInt32(4), (byte[])reader.GetValue(5));
        }
    }
}
