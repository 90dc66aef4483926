using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Finds the last revision or operator's action in the two minutes before an incident.</summary>
public sealed class PrecedingChanges(NpgsqlDataSource source)
{
    // A gap is dated from the last answer or heartbeat, which can be a moment before the change.
    private const string Query =
        """
        SELECT s.n, c.* FROM unnest($2::timestamptz[], $3::bigint[]) WITH ORDINALITY AS s(at, hlc, n), LATERAL (
          SELECT r.at, r."by", r.number, NULL AS verb, NULL AS target FROM revisions r
          WHERE r.cluster_id = $1 AND r.number > 1 AND r."by" <> $6
            AND r.at BETWEEN s.at - interval '2 minutes' AND s.at + interval '1 second'
          UNION ALL
          SELECT e.at, e.data->>'by', NULL, e.data->>'verb', e.data->>'target' FROM events e
          WHERE e.cluster_id = $1 AND e."order" BETWEEN s.hlc - 120000000 AND s.hlc + 1000000
            AND e.kind = $4 AND e.agent_id IS NULL AND e.data->>'verb' <> ALL($5)
          ORDER BY 1 DESC LIMIT 1) AS c
        """;

    private static readonly string[] ChangeNothing = [OperationKind.RunCheck, OperationKind.SelfTest, OperationKind.CheckTakeOver];

    public async Task<IReadOnlyDictionary<DateTimeOffset, PrecedingChange>> BeforeAsync(
        Guid cluster, IEnumerable<DateTimeOffset> starts, CancellationToken cancellationToken)
    {
        var (times, found) = (starts.Distinct().ToArray(), new Dictionary<DateTimeOffset, PrecedingChange>());
        if (times.Length == 0)
            return found;
        await using var command = source.Command(Query, cluster, times, Array.ConvertAll(times, Microseconds.Since1970),
            EventKind.OperatorAction, ChangeNothing, RevisionStore.Collector);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        while (await reader.ReadAsync(cancellationToken))
        {
            found[times[reader.GetInt64(0) - 1]] = new(new(reader.GetDateTime(1), TimeSpan.Zero), reader[2] as string ?? "",
                reader[3] as long?, reader[4] as string, reader[5] as string);
        }

        return found;
    }
}
