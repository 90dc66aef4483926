using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Reads the log position, role and followers of the server that runs on a port.</summary>
internal sealed class PostgresReader(PostgresServer server, ulong port)
{
    private const int PageBytes = 8_192;
    private const int PsqlCouldNotConnect = 2;

    /// <summary>A standby has no received position until it has replayed its own log and asks for more.</summary>
    private const string Query = $"""
        select system_identifier, pg_is_in_recovery(),
          case when pg_is_in_recovery() then pg_last_wal_receive_lsn() else pg_current_wal_flush_lsn() end, pg_last_wal_replay_lsn(),
          exists (select from pg_stat_wal_receiver where status = 'streaming'), current_setting('restore_command') <> '',
          case when names = '' then '' when current_setting('synchronous_commit') in ('off', 'local') then '0'
            else coalesce(substring(names from '([0-9]+)[[:space:]]*[(]'), '1') end,
          pg_size_bytes(current_setting('wal_segment_size')), case when pg_is_in_recovery() then pg_is_wal_replay_paused() end,
          {PostgresWriteTest.Suspicion}, current_setting('recovery_min_apply_delay') <> '0'
        from pg_control_system(), current_setting('synchronous_standby_names') names;
        select state = 'streaming', sync_state, replay_lsn, application_name from pg_stat_replication
        where pid <> pg_backend_pid() limit 40;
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
        var end = RunQuery();
        var rows = Array.ConvertAll(end.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), row => row.Split('|'));
        isDelayed = rows is [[.., "t"], ..];
        if (!end.Ok || rows.FirstOrDefault() is not
            [var database, var standby, var last, var replay, var streams, var archive, var needs, var size, var paused, var doubt, _])
            return null;
        var offset = PostgresFiles.Offset(last);
        var applied = PostgresFiles.Offset(replay);
        var followers = rows[1..].Where(row => row.Length == 4).ToList();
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
            HasArchive = archive == "t",
            IsSynchronous = needs != "",
            NeededStandbys = (int)CopyState.Number(needs),
            ReadyStandbys = followers.Count(row => row is ["t", "sync" or "quorum", ..]),
            Followers = followers.ConvertAll(row => new Follower(
                row[3], row[0] == "t" ? PostgresFiles.Offset(row[2]) : null, needs is "" || row is not ["t", "async", not "", _])),
        };
    }

    /// <summary>
    /// A primary without a free connection must still tell whether it can commit, and WAL senders have a limit of their own. A standby
    /// in that state stays unread, which keeps it from a promotion that pgsqlms would fail.
    /// </summary>
    private ProgramEnd RunQuery()
    {
        var end = server.RunQuery(port, Query, PostgresServer.QueryTimeout);
        if (end.ExitCode != PsqlCouldNotConnect || File.Exists(Path.Combine(server.Files.Folder, "standby.signal")))
            return end;
        return server.RunQuery(port, Query, PostgresServer.QueryTimeout, login: "replication=database");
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
