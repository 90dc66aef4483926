using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>
/// What replicas tell each other about their agents, in unlogged tables: a row for each report, and a roster for each replica that says
/// which rows are current.
/// </summary>
public sealed class RosterStore(NpgsqlDataSource source, Replica replica)
{
    /// <summary>A replica or a roster that is older than this counts no more. By the database's clock.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Kept = TimeSpan.FromMinutes(5);

    /// <summary>Says that this replica lives.</summary>
    /// <returns>Whether its roster was missing, and with it its reports; whether others live.</returns>
    public async Task<(bool WasEmptied, bool HasOthers)> BeatAsync(CancellationToken cancellationToken)
    {
        await using var command = Command(
            """
            WITH me AS (INSERT INTO replicas (id, seen_at) VALUES ($1, now()) ON CONFLICT (id) DO UPDATE SET seen_at = now()),
                 mine AS (INSERT INTO rosters (replica) VALUES ($1) ON CONFLICT DO NOTHING RETURNING 1),
                 gone AS (DELETE FROM replicas WHERE id <> $1 AND seen_at < now() - $3 RETURNING id),
                 theirs AS (DELETE FROM rosters WHERE replica IN (SELECT id FROM gone)),
                 answered AS (DELETE FROM forwarded_commands WHERE at < now() - $3)
            SELECT EXISTS (SELECT FROM mine), count(*) > 0 FROM replicas WHERE id <> $1 AND seen_at > now() - $2
            """,
            Fresh, Kept);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        await reader.ReadAsync(cancellationToken);
        return (reader.GetBoolean(0), reader.GetBoolean(1));
    }

    public async Task ShareAsync(IReadOnlyList<(Guid ClusterId, NodeReport Report)> reports, CancellationToken cancellationToken)
    {
        await using var command = Command(
            """
            INSERT INTO shared_reports (cluster_id, node, replica, seen_at, report)
            SELECT DISTINCT ON (1, 2) r.cluster_id, r.node, $1, now(), convert_from(r.report, 'UTF8')
            FROM unnest($2::uuid[], $3::text[], $4::bytea[]) AS r(cluster_id, node, report) ORDER BY 1, 2
            ON CONFLICT (cluster_id, node) DO UPDATE SET replica = $1, seen_at = now(), report = excluded.report
            """,
            reports.Select(r => r.ClusterId).ToArray(), reports.Select(r => r.Report.Node).ToArray(),
            reports.Select(r => StoredJson.WriteBytes(r.Report)).ToArray());
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>Writes the roster, and wakes the other replicas.</summary>
    public async Task PostAsync(int turn, IReadOnlyList<RosterEntry> agents, Guid[] watched, CancellationToken cancellationToken)
    {
        await using var command = Command(
            """
            WITH put AS (UPDATE rosters SET turn = $2, at = now(), agents = $3, watched = $4 WHERE replica = $1)
            SELECT pg_notify($5, $6)
            """,
            turn, RosterEntry.Pack(agents), watched, Notifications.Channel, $"{Notifications.Roster} {replica.Id}");
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>The fresh rosters of all other replicas.</summary>
    /// <param name="seen">The turn that was read last of each.</param>
    public async Task<IReadOnlyList<Roster>> ReadAsync(IReadOnlyList<(Guid Replica, int Turn)> seen, CancellationToken cancellationToken)
    {
        await using var command = Command(
            """
            SELECT replica, r.turn, now() - at, watched, CASE WHEN r.turn IS DISTINCT FROM seen.turn THEN agents END
            FROM rosters r LEFT JOIN unnest($3::uuid[], $4::int[]) AS seen(replica, turn) USING (replica)
            WHERE replica <> $1 AND at > now() - $2
            """,
            Fresh, seen.Select(s => s.Replica).ToArray(), seen.Select(s => s.Turn).ToArray());
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        List<Roster> rosters = [];
        while (await reader.ReadAsync(cancellationToken))
        {
            var agents = reader[4] is byte[] packed ? RosterEntry.Unpack(packed) : null;
            rosters.Add(new(reader.GetGuid(0), reader.GetInt32(1), (TimeSpan)reader[2], agents, (Guid[])reader[3]));
        }

        return rosters;
    }

    /// <summary>The reports of these agents, unless another replica has written them since.</summary>
    public async Task<IReadOnlyList<SharedReport>> ReportsAsync(
        Guid of, IReadOnlyList<AgentRecord> agents, CancellationToken cancellationToken)
    {
        await using var command = Command(
            """
            SELECT cluster_id, node, convert_to(report, 'UTF8') FROM shared_reports
            JOIN unnest($3::uuid[], $4::text[]) AS wanted(cluster_id, node) USING (cluster_id, node) WHERE replica = $2 AND replica <> $1
            """,
            of, agents.Select(a => a.ClusterId).ToArray(), agents.Select(a => a.Node).ToArray());
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        List<SharedReport> reports = [];
        while (await reader.ReadAsync(cancellationToken))
            reports.Add(new(reader.GetGuid(0), reader.GetString(1), StoredJson.Read<NodeReport>((byte[])reader[2])));
        return reports;
    }

    /// <param name="values">From $2 on; $1 is this replica.</param>
    private NpgsqlCommand Command(string text, params ReadOnlySpan<object> values)
    {
        var command = source.CreateCommand(text);
        command.Parameters.Add(new() { Value = replica.Id });
        foreach (var value in values)
            command.Parameters.Add(new() { Value = value });
        return command;
    }
}
