using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Reads the log position, role and followers of the server that runs on a port.</summary>
internal sealed class PostgresReader(PostgresServer server, ulong port)
{
    private const int PageBytes = 8_192;

    /// <summary>
    /// A standby has no received position until it has replayed its own log and asks for more. Sessions learn of a change of the
    /// synchronous standbys from the checkpointer, which reloads its settings only where it sleeps. The case of the
    /// log's wait events differs between versions.
    /// </summary>
    private const string Query = $"""
        select system_identifier, pg_is_in_recovery(),
          case when pg_is_in_recovery() then pg_last_wal_receive_lsn() else pg_current_wal_flush_lsn() end, pg_last_wal_replay_lsn(),
          exists (select from pg_stat_wal_receiver where status = 'streaming'), current_setting('restore_command') <> '',
          case when names = '' then '' when current_setting('synchronous_commit') in ('off', 'local') then '0'
            else coalesce(substring(names from '([0-9]+)[[:space:]]*[(]'), '1') end,
          pg_size_bytes(current_setting('wal_segment_size')), case when pg_is_in_recovery() then pg_is_wal_replay_paused() end,
          {PostgresWriteTest.Suspicion},
          exists (select from pg_stat_activity where wait_event in ('CheckpointerMain', 'CheckpointWriteDelay')),
          exists (select from pg_stat_activity where wait_event ~* '^wal(init)?(write|writelock|sync)$'),
          (select count(*) from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid())
            >= current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
              - coalesce(current_setting('reserved_connections', true), '0')::int,
          current_setting('recovery_min_apply_delay') <> '0'
        from pg_control_system(), current_setting('synchronous_standby_names') names;
        select state = 'streaming', sync_state, replay_lsn, application_name,
          case current_setting('synchronous_commit') when 'remote_apply' then replay_lsn else flush_lsn end
        from pg_stat_replication where pid <> pg_backend_pid() limit 40;
        """;

    /// <summary>A standby needs each of these at least as high as its primary. The second name is that of pg_controldata.</summary>
    private static readonly (string Name, string Recorded)[] SharedLimits =
    [
        ("max_connections", "max_connections"), ("max_worker_processes", "max_worker_processes"), ("max_wal_senders", "max_wal_senders"),
        ("max_prepared_transactions", "max_prepared_xacts"), ("max_locks_per_transaction", "max_locks_per_xact"),
    ];

    /// <returns>Null: the server does not answer.</returns>
    public CopyReading? Read() => Read(out _);

    /// <param name="isDelayed">The server is set to replay its log late.</param>
    public CopyReading? Read(out bool isDelayed)
    {
        var end = server.RunAlsoWhenFull(port, Query);
        var rows = Array.ConvertAll(end.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), row => row.Split('|'));
        isDelayed = rows is [[.., "t"], ..];
        if (!end.Ok || rows.FirstOrDefault() is not
            [var database, var standby, var last, var replay, var streams, var archive, var needs, var size, var paused, var doubt,
            var reloads, var waits, var full, _])
            return null;
        var offset = PostgresFiles.Offset(last);
        var applied = PostgresFiles.Offset(replay);
        var followers = rows[1..].Where(row => row.Length == 5).ToList();
        if (server.Files.Describe(database, Math.Max(offset, applied), CopyState.Number(size)) is not { } reading)
            return null;
        return reading with
        {
            // A primary flushes whole pages, or up to the end of a record.
            Applied = standby == "t" || offset % PageBytes == 0 ? applied : offset,
            IsPrimary = standby == "f",
            IsRecovering = last is "",
            IsStreaming = streams == "t",
            IsReplayPaused = paused == "t",
            WriteObstacle = paused == "t" ? LowLimit() : null,
            WriteRefusal = doubt == "t" ? PostgresWriteTest.Refusal(server, port) : null,
            TurnsClientsAway = full == "t",
            WaitsForLog = waits == "t",
            HasArchive = archive == "t",
            IsSynchronous = needs != "",
            AppliesSettings = reloads == "t",
            NeededStandbys = (int)CopyState.Number(needs),
            ReadyStandbys = followers.Count(row => row is ["t", "sync" or "quorum", ..]),
            Followers = followers.ConvertAll(row => FollowerOf(row, isSynchronous: needs != "")),
        };
    }

    private static Follower FollowerOf(string[] row, bool isSynchronous)
    {
        var streams = row[0] == "t";
        var mayConfirm = !isSynchronous || row is not ["t", "async", not "", ..];
        return new(Node: row[3], Applied: streams ? PostgresFiles.Offset(row[2]) : null, mayConfirm)
        {
            Flushed = streams ? PostgresFiles.Offset(row[4]) : null,
        };
    }

    /// <summary>A standby stores its primary's limits in the control file, and pauses if its own are lower. A promotion ends it.</summary>
    private Sentence? LowLimit()
    {
        var recorded = server.ReadControlData();
        var query = string.Concat(SharedLimits.Select(limit => $"show {limit.Name};"));
        var values = server.RunQuery(port, query, PostgresServer.QueryTimeout).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (var (limit, own) in SharedLimits.Zip(values))
        {
            var needed = recorded.Limit(limit.Recorded);
            if (CopyState.Number(own) < needed)
                return $"{limit.Name} is {own} here and {needed} on the primary. Raise it here, then run standby and online";
        }

        return null;
    }
}
