using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The history of all clusters: stored once, whatever is sent again, and read back by cursor.</summary>
public sealed class EventStore(NpgsqlDataSource source, IDbContextFactory<PortalDb> databases, Replica replica)
{
    public const int MaxPage = 1000;

    private const string InsertText =
        """
        WITH stored AS (
          INSERT INTO events (cluster_id, agent_id, node, sequence, "order", at, kind, severity, data, keyed_data, alert_due)
          SELECT e.cluster_id, e.agent_id, e.node, e.sequence, e.hlc, e.at, e.kind, e.severity, e.data::jsonb, e.keyed_data,
                 CASE WHEN e.alert THEN now() + interval '3 seconds' END
          FROM unnest($1::uuid[], $2::uuid[], $3::text[], $4::bigint[], $5::bigint[], $6::timestamptz[], $7::text[], $8::int[],
                      $9::text[], $10::text[], $11::boolean[])
               WITH ORDINALITY AS e(cluster_id, agent_id, node, sequence, hlc, at, kind, severity, data, keyed_data, alert, n) ORDER BY e.n
          ON CONFLICT (agent_id, sequence) DO NOTHING
          RETURNING id, "order", at, kind, severity, data::text, keyed_data, node, cluster_id),
        told AS (SELECT pg_notify($12, concat_ws(' ', $13, cluster_id, min(id), max(id), $14)) FROM stored GROUP BY cluster_id)
        SELECT stored.* FROM stored, (SELECT count(*) FROM told) AS notified ORDER BY id
        """;

    /// <summary>Stores what is new of the batches, all or nothing, and answers that with ids, by cluster.</summary>
    /// <exception cref="PostgresException"><c>lock_not_available</c>: a hung replica holds the lock of one of the clusters.</exception>
    public async Task<ILookup<Guid, ClusterEvent>> AddAsync(IReadOnlyList<EventBatch> batches, CancellationToken cancellationToken)
    {
        await using var commands = source.CreateBatch();
        commands.BatchCommands.Add(new("SELECT set_config('lock_timeout', '1s', true)"));
        return await AddAsync(commands, batches, cancellationToken);
    }

    /// <summary>The same for one batch, in the caller's transaction.</summary>
    public async Task<IReadOnlyList<ClusterEvent>> AddAsync(
        NpgsqlTransaction transaction, EventBatch batch, CancellationToken cancellationToken)
    {
        await using var commands = new NpgsqlBatch(transaction.Connection, transaction);
        return [.. (await AddAsync(commands, [batch], cancellationToken))[batch.ClusterId]];
    }

    /// <summary>The newest of each cluster by <see cref="NodeEvent.Order"/>, in no order.</summary>
    /// <param name="clusters">Their names by id.</param>
    public async Task<ILookup<Guid, ClusterEvent>> NewestAsync(
        IReadOnlyDictionary<Guid, string> clusters, int limit, CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand(
            """
            SELECT e.* FROM unnest($1::uuid[]) AS c(id), LATERAL (
              SELECT id, "order", at, kind, severity, data::text, keyed_data, node, cluster_id FROM events
              WHERE cluster_id = c.id ORDER BY "order" DESC, id DESC LIMIT $2) AS e
            """);
        command.Parameters.Add(new() { Value = clusters.Keys.ToArray() });
        command.Parameters.Add(new() { Value = limit });
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        return await ReadAsync(reader, clusters, cancellationToken);
    }

    /// <summary>By cluster, in no order.</summary>
    public async Task<ILookup<Guid, ClusterEvent>> InAsync(IReadOnlyList<EventRange> ranges, CancellationToken cancellationToken)
    {
        // The LIMIT keeps the planner to the primary key: the cluster's index would lead through its whole history.
        await using var command = source.CreateCommand(
            """
            SELECT e.* FROM unnest($1::uuid[], $2::bigint[], $3::bigint[]) AS r(cluster_id, low, high), LATERAL (
              SELECT id, "order", at, kind, severity, data::text, keyed_data, node, cluster_id FROM events
              WHERE id BETWEEN r.low AND r.high ORDER BY id LIMIT r.high - r.low + 1) AS e
            WHERE e.cluster_id = r.cluster_id
            """);
        command.Parameters.Add(new() { Value = ranges.Select(r => r.ClusterId).ToArray() });
        command.Parameters.Add(new() { Value = ranges.Select(r => r.First).ToArray() });
        command.Parameters.Add(new() { Value = ranges.Select(r => r.Last).ToArray() });
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var names = ranges.DistinctBy(r => r.ClusterId).ToDictionary(r => r.ClusterId, r => r.Cluster);
        return await ReadAsync(reader, names, cancellationToken);
    }

    /// <summary>By id, oldest first: what came after <paramref name="after"/>, without facts.</summary>
    public async Task<IReadOnlyList<ClusterEvent>> AfterAsync(
        Guid clusterId, string cluster, long after, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = db.Events.AsNoTracking().Where(e => e.ClusterId == clusterId && e.Id > after && e.Kind != EventKind.SignalChanged);
        return [.. (await rows.OrderBy(e => e.Id).Take(limit).ToListAsync(cancellationToken)).Select(r => Shape(r, cluster))];
    }

    public async Task<long> LastIdAsync(Guid clusterId, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Events.Where(e => e.ClusterId == clusterId).MaxAsync(e => (long?)e.Id, cancellationToken) ?? 0;
    }

    /// <summary>History, newest first, in the order in which things happened.</summary>
    public async Task<EventPage> PageAsync(Guid clusterId, string cluster, EventQuery query, CancellationToken cancellationToken)
    {
        var limit = Math.Clamp(query.Limit, 1, MaxPage);
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = db.Events.AsNoTracking().Where(e => e.ClusterId == clusterId);
        if (query.Node is { Length: > 0 } node)
            rows = rows.Where(e => e.Node == node);
        if (query.Kind is { Length: > 0 } kind)
            rows = rows.Where(e => e.Kind == kind);
        else
            rows = rows.Where(e => e.Kind != EventKind.SignalChanged);
        if (query.Severity is { } severity)
            rows = rows.Where(e => e.Severity >= (int)severity);
        if (query.At is { } at)
            rows = rows.Where(e => e.At <= at.ToUniversalTime());
        if (query.Since is { } since)
            rows = rows.Where(e => e.At >= since.ToUniversalTime());
        if (EventCursor.TryParse(query.Cursor, out var cursor))
            rows = rows.Where(e => e.Order < cursor.Order || (e.Order == cursor.Order && e.Id < cursor.Id));
        var page = await rows.OrderByDescending(e => e.Order).ThenByDescending(e => e.Id).Take(limit + 1).ToListAsync(cancellationToken);
        var more = page.Count > limit;
        var shown = page.Take(limit).ToList();
        return new([.. shown.Select(r => Shape(r, cluster))], more ? new EventCursor(shown[^1].Order, shown[^1].Id).ToString() : null);
    }

    /// <summary>The highest stored sequence of every agent that is not revoked.</summary>
    public async Task<IReadOnlyDictionary<Guid, long>> LastSequencesAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Agents.Where(a => a.RevokedAt == null)
            .Select(a => new { a.Id, Last = db.Events.Where(e => e.AgentId == a.Id).Max(e => e.Sequence) })
            .ToDictionaryAsync(a => a.Id, a => a.Last ?? 0, cancellationToken);
    }

    /// <summary>Deletes what is older than <paramref name="before"/>, a bounded number at a time. The newest of each agent stays: it is the acknowledgement.</summary>
    public async Task<int> ForgetAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Database.ExecuteSqlAsync(
            $"""
            DELETE FROM events WHERE id IN (
              SELECT e.id FROM events e WHERE e.at < {before}
              AND (e.agent_id IS NULL OR e.sequence IS DISTINCT FROM (SELECT max(l.sequence) FROM events l WHERE l.agent_id = e.agent_id))
              LIMIT {limit})
            """,
            cancellationToken);
    }

    private async Task<ILookup<Guid, ClusterEvent>> AddAsync(
        NpgsqlBatch commands, IReadOnlyList<EventBatch> batches, CancellationToken cancellationToken)
    {
        var clusters = batches.DistinctBy(b => b.ClusterId).ToDictionary(b => b.ClusterId, b => b.Cluster);

        // One writer per cluster at a time: ids are committed in their order, so a reader that goes by id misses none.
        // All replicas lock the clusters in the same order.
        var locks = clusters.Keys.Order().Select(id => BitConverter.ToInt64(id.ToByteArray())).ToArray();
        commands.BatchCommands.Add(new("SELECT pg_advisory_xact_lock(key) FROM unnest($1::bigint[]) AS key")
        {
            Parameters = { new() { Value = locks } },
        });
        commands.BatchCommands.Add(Insert(batches));
        await using var reader = await commands.ExecuteReaderAsync(cancellationToken);
        for (var before = 1; before < commands.BatchCommands.Count; before++)
            await reader.NextResultAsync(cancellationToken);
        var stored = await ReadAsync(reader, clusters, cancellationToken);

        // The rows arrive before the commit. This waits for it, and throws if it fails.
        await reader.NextResultAsync(cancellationToken);
        return stored;
    }

    private NpgsqlBatchCommand Insert(IReadOnlyList<EventBatch> batches)
    {
        var rows = batches.SelectMany(b => b.Events, (b, e) => (Of: b, Event: e)).ToArray();
        object[] values =
        [
            Array.ConvertAll(rows, r => r.Of.ClusterId),
            Array.ConvertAll(rows, r => r.Of.Agent),
            Array.ConvertAll(rows, r => r.Of.Node),
            Array.ConvertAll(rows, r => r.Of.Agent is null ? (long?)null : r.Event.Sequence),
            Array.ConvertAll(rows, r => r.Event.Order),
            Array.ConvertAll(rows, r => r.Event.At.UtcDateTime),
            Array.ConvertAll(rows, r => r.Event.Kind),
            Array.ConvertAll(rows, r => (int)r.Event.Severity),
            Array.ConvertAll(rows, r => JsonSerializer.Serialize(r.Event.Data)),
            Array.ConvertAll(rows, r => r.Event.KeyedData is { } keyed ? StoredJson.Write(keyed) : null),
            Array.ConvertAll(rows, r => r.Of.IsAlert(r.Event)),
            Notifications.Channel, Notifications.Events, replica.Id,
        ];
        var insert = new NpgsqlBatchCommand(InsertText);
        foreach (var value in values)
            insert.Parameters.Add(new() { Value = value });
        return insert;
    }

    private static async Task<ILookup<Guid, ClusterEvent>> ReadAsync(
        NpgsqlDataReader reader, IReadOnlyDictionary<Guid, string> clusters, CancellationToken cancellationToken)
    {
        List<(Guid Cluster, ClusterEvent Event)> read = [];
        while (await reader.ReadAsync(cancellationToken))
        {
            var (cluster, data) = (reader.GetGuid(8), Particulars(reader.GetString(5), reader[6] as string));
            read.Add((cluster, new(reader.GetInt64(0), clusters[cluster], reader.GetString(7), reader.GetInt64(1),
                At(reader), reader.GetString(3), (EventSeverity)reader.GetInt32(4), data)));
        }

        return read.ToLookup(r => r.Cluster, r => r.Event);

        static DateTimeOffset At(NpgsqlDataReader row) => row.GetFieldValue<DateTimeOffset>(2);
    }

    internal static ClusterEvent Shape(EventRow row, string cluster) =>
        new(row.Id, cluster, row.Node, row.Order, row.At, row.Kind, (EventSeverity)row.Severity, Particulars(row.Data, row.KeyedData));

    internal static IReadOnlyDictionary<string, string> Particulars(string json, string? keyed) => KeyedText.Link(
        new SortedDictionary<string, string>(
            JsonSerializer.Deserialize<Dictionary<string, string>>(json) ?? [with(StringComparer.Ordinal)], StringComparer.Ordinal),
        keyed is null ? null : StoredJson.Read<Dictionary<string, KeyedMessage>>(keyed));
}
