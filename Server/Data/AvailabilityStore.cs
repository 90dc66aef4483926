using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The spans from which availability is computed. Writing one again replaces it, so replicas need no lock.</summary>
public sealed class AvailabilityStore(NpgsqlDataSource source)
{
    public const int MostPerSubject = 20_000;
    public const int MostPerCluster = 400_000;

    /// <summary>For a month, the adoption of its nodes can still undo a cluster's deletion, with its history.</summary>
    internal const string OfDeletedCluster = "cluster_id IN (SELECT id FROM clusters WHERE deleted_at < now() - interval '30 days')";

    private const string Columns = "subject, id, state, started_at, ended_at, open, cause";

    // In the order of the key, so that two replicas cannot deadlock.
    private const string Upsert =
        """
        INSERT INTO availability_spans AS s (cluster_id, subject, id, state, started_at, ended_at, open, cause)
        SELECT * FROM unnest($1::uuid[], $2::text[], $3::bigint[], $4::int[], $5::timestamptz[], $6::timestamptz[], $7::bool[], $8::text[])
        ORDER BY 1, 2, 3 ON CONFLICT (cluster_id, subject, id) DO UPDATE SET open = excluded.open, cause = excluded.cause,
          started_at = CASE WHEN s.id < 0 THEN excluded.started_at ELSE s.started_at END, ended_at = excluded.ended_at
        WHERE s.open OR $9
        """;

    // A long served span is cut at the same time as the rest, or it would cover the outages that are deleted.
    private const string Trim =
        """
        WITH shares AS (
          SELECT cluster_id, greatest(1, least($1, $2 / count(DISTINCT subject))) AS most FROM availability_spans
          WHERE cluster_id IN (SELECT cluster_id FROM availability_spans GROUP BY 1 HAVING count(*) > least($1, $2)) GROUP BY 1),
        cuts AS (
          SELECT cluster_id, subject, ended_at AS at FROM (
            SELECT cluster_id, subject, ended_at, most, row_number() OVER (PARTITION BY cluster_id, subject ORDER BY ended_at DESC) AS n
            FROM availability_spans JOIN shares USING (cluster_id)) AS ranked WHERE n = most + 1),
        deleted AS (
          DELETE FROM availability_spans s USING cuts c WHERE (s.cluster_id, s.subject) = (c.cluster_id, c.subject) AND s.ended_at <= c.at)
        UPDATE availability_spans s SET started_at = c.at FROM cuts c
        WHERE (s.cluster_id, s.subject) = (c.cluster_id, c.subject) AND s.started_at < c.at AND s.ended_at > c.at
        """;

    /// <param name="spans">Each at most once.</param>
    public Task SaveAsync(IEnumerable<AvailabilitySpan> spans, CancellationToken cancellationToken) =>
        WriteAsync(spans, replacesEnded: true, cancellationToken);

    /// <summary>The same, except that what is stored as ended stays as it is.</summary>
    public Task CompleteAsync(IEnumerable<AvailabilitySpan> spans, CancellationToken cancellationToken) =>
        WriteAsync(spans, replacesEnded: false, cancellationToken);

    /// <summary>The spans that touch a range, and the one with which the history of each subject begins.</summary>
    public Task<IReadOnlyList<AvailabilitySpan>> ReadAsync(
        Guid cluster, string[] subjects, TimeRange range, CancellationToken cancellationToken) =>
        QueryAsync("subject = ANY($4)", cluster, range, subjects, cancellationToken);

    /// <summary>The same with only the outages, of all subjects.</summary>
    public Task<IReadOnlyList<AvailabilitySpan>> OutagesAsync(Guid cluster, TimeRange range, CancellationToken cancellationToken) =>
        QueryAsync("state = $4", cluster, range, (int)ServedState.NotServed, cancellationToken);

    /// <summary>Deletes what ended before a time, and the oldest spans of a subject that exceeds its share.</summary>
    public async Task ForgetAsync(DateTimeOffset before, int mostPerSubject, int mostPerCluster, CancellationToken cancellationToken)
    {
        await using var old = source.Command($"DELETE FROM availability_spans WHERE ended_at < $1 OR {OfDeletedCluster}", before);
        await old.ExecuteNonQueryAsync(cancellationToken);
        await using var excess = source.Command(Trim, mostPerSubject, mostPerCluster);
        await excess.ExecuteNonQueryAsync(cancellationToken);
    }

    internal async Task DeleteAsync(IReadOnlyList<AvailabilitySpan> spans, CancellationToken cancellationToken)
    {
        if (spans.Count == 0)
            return;
        await using var command = source.Command(
            """
            DELETE FROM availability_spans
            WHERE (cluster_id, subject, id) IN (SELECT * FROM unnest($1::uuid[], $2::text[], $3::bigint[]))
            """,
            spans.Select(s => s.ClusterId).ToArray(), spans.Select(s => s.Subject).ToArray(), spans.Select(s => s.Id).ToArray());
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private async Task WriteAsync(IEnumerable<AvailabilitySpan> spans, bool replacesEnded, CancellationToken cancellationToken)
    {
        foreach (var batch in spans.Chunk(2_000))
        {
            await using var command = source.Command(Upsert, Column(s => s.ClusterId), Column(s => s.Subject), Column(s => s.Id),
                Column(s => (int)s.State), Column(s => s.From.ToUniversalTime()), Column(s => s.To.ToUniversalTime()),
                Column(s => s.IsOpen), Column(CauseText), replacesEnded);
            await command.ExecuteNonQueryAsync(cancellationToken);

            T[] Column<T>(Converter<AvailabilitySpan, T> of) => Array.ConvertAll(batch, of);
        }
    }

    /// <summary>The cause, and the particulars of the outage that have no column.</summary>
    private static string? CauseText(AvailabilitySpan span)
    {
        if (span.Cause is null)
            return null;
        var json = JsonNode.Parse(StoredJson.Write(span.Cause))!;
        (json["measured"], json["failover"]) = (span.IsMeasured, span.FailoverId);
        if (span.DowntimeBound is { } bound)
            json["bound"] = bound;
        if (span.UnknownMs is { } unknown)
            json["unknownMs"] = unknown;
        return json.ToJsonString();
    }

    private static Particulars ReadCause(string text)
    {
        var cause = StoredJson.Read<OutageCause>(text);
        var json = JsonNode.Parse(text)!;
        var isMeasured = (bool?)json["measured"] ?? cause.Code == OutageCause.Probe;
        return new(cause, isMeasured, (long?)json["failover"], (string?)json["bound"], (long?)json["unknownMs"]);
    }

    private async Task<IReadOnlyList<AvailabilitySpan>> QueryAsync(
        string condition, Guid cluster, TimeRange range, object operand, CancellationToken cancellationToken)
    {
        var sql = $"""
            WITH found AS (
              SELECT {Columns} FROM availability_spans WHERE cluster_id = $1 AND ended_at >= $2 AND started_at <= $3 AND {condition})
            SELECT * FROM found UNION
            SELECT oldest.* FROM (SELECT DISTINCT subject AS name FROM found) AS subjects, LATERAL (
              SELECT {Columns} FROM availability_spans WHERE cluster_id = $1 AND subject = name AND id > 0 ORDER BY id LIMIT 1) AS oldest
            """;
        await using var command = source.Command(sql, cluster, range.From.ToUniversalTime(), range.To.ToUniversalTime(), operand);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var spans = new List<AvailabilitySpan>();
        var causes = new Dictionary<string, Particulars>(StringComparer.Ordinal);
        while (await reader.ReadAsync(cancellationToken))
        {
            var (cause, isMeasured, failover, bound, unknownMs) = reader.GetValue(6) is not string text ? default
                : causes.TryGetValue(text, out var known) ? known : causes[text] = ReadCause(text);
            spans.Add(new(cluster, reader.GetString(0), reader.GetInt64(1), (ServedState)reader.GetInt32(2),
                new(reader.GetDateTime(3), TimeSpan.Zero), new(reader.GetDateTime(4), TimeSpan.Zero))
            {
                IsOpen = reader.GetBoolean(5),
                Cause = cause,
                IsMeasured = isMeasured,
                FailoverId = failover,
                DowntimeBound = bound,
                UnknownMs = unknownMs,
            });
        }

        return spans;
    }

    private readonly record struct Particulars(OutageCause? Cause, bool IsMeasured, long? Failover, string? Bound, long? UnknownMs);
}
