using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Keeps the database writable: frees the locks of a frozen portal, and notices when a full disk has room again.</summary>
internal sealed partial class DatabaseWatch(NpgsqlDataSource source, Database database, TimeProvider time, ILogger<DatabaseWatch> log)
    : BackgroundService
{
    /// <summary>
    /// <see cref="TransactionLimits"/> cannot end a session that stalls halfway through sending a statement or reading its rows.
    /// The 10 s are less than the command timeout, so the request that waits still succeeds. pg_dump has another application name.
    /// </summary>
    private const string EndStalledSessions = """
        SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
        WHERE datname = current_database() AND usename = session_user AND application_name = $1
        AND wait_event IN ('ClientRead', 'ClientWrite') AND state_change < now() - interval '10 seconds'
        AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity WHERE wait_event_type = 'Lock')
        """;

    /// <summary>Only a new table proves that there is room, because a row may fit into a page that exists. It takes about 1 MB.</summary>
    private const string TakeRoom = """
        DO $$ BEGIN
          CREATE UNLOGGED TABLE room_probe AS SELECT repeat('x', 1000) FROM generate_series(1, 1000);
          DROP TABLE room_probe;
        END $$
        """;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (database.Away)
                continue;
            try
            {
                await FreeLocksAsync(stoppingToken);
                await LookForRoomAsync(stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                database.Failed(e);
            }
            catch (PostgresException e)
            {
                Refused(log, e.MessageText);
            }
        }
    }

    private async Task FreeLocksAsync(CancellationToken cancellationToken)
    {
        await using var command = source.Command(EndStalledSessions, DatabaseAddress.ApplicationName);
        if (await command.ExecuteScalarAsync(cancellationToken) is long ended and > 0)
            Ended(log, ended);
    }

    private async Task LookForRoomAsync(CancellationToken cancellationToken)
    {
        if (!database.MayHaveRoomAgain)
            return;
        try
        {
            await using var command = source.CreateCommand(TakeRoom);
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            // Without the right to create tables, the only evidence is that writes have stopped failing.
        }

        database.SetFull(full: false);
    }

    [LoggerMessage(LogLevel.Warning, "Ended {Count} database sessions in which a stalled portal held a lock")]
    private static partial void Ended(ILogger log, long count);

    [LoggerMessage(LogLevel.Warning, "Could not check the database for stalled sessions or free space: {Reason}")]
    private static partial void Refused(ILogger log, string reason);
}
