using System.Collections.Concurrent;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>
/// LISTEN on a connection of its own for as long as the server runs, and with it the watch over the database:
/// when the connection is lost the database is away; when it is back, everything is read again before it counts as back.
/// </summary>
public sealed partial class NotificationListener(
    DatabaseAddress address, NpgsqlDataSource source, Database database, TimeProvider time, ILogger<NotificationListener> log)
{
    private const string Probe = "probe";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(5);

    /// <param name="readAll">Called once listening: nothing is missed between reading and hearing.</param>
    /// <param name="heard">What was told since the last call, in its order.</param>
    public async Task RunAsync(
        Func<CancellationToken, Task> readAll, Func<IReadOnlyList<string>, CancellationToken, Task> heard, CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await ListenAsync(readAll, heard, stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                if (!database.Away)
                    Lost(log, DatabaseFailureLog.Reason(e));
                database.Set(away: true);
                await Task.Delay(Pause, time, stoppingToken);
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                // One row that cannot be read must not end the portal, nor be passed over in silence.
                Failed(log, e);
                await Task.Delay(LongPause, time, stoppingToken);
            }
        }
    }

    private async Task ListenAsync(
        Func<CancellationToken, Task> readAll, Func<IReadOnlyList<string>, CancellationToken, Task> heard, CancellationToken stoppingToken)
    {
        await using var connection = new NpgsqlConnection(address.Direct);
        await connection.OpenAsync(stoppingToken);
        var told = new ConcurrentQueue<string>(); // a keepalive reads notifications too, on a thread of its own
        connection.Notification += (_, e) => told.Enqueue(e.Payload);
        await using (var listen = new NpgsqlCommand("LISTEN " + Notifications.Channel, connection))
            await listen.ExecuteNonQueryAsync(stoppingToken);
        await readAll(stoppingToken);
        if (database.Away)
            Found(log);
        database.Set(away: false);

        // A pooler in transaction mode accepts LISTEN and delivers nothing. Reading everything again and again is all that is left then.
        while (!await HearsAsync(connection, told, stoppingToken))
        {
            if (database.Trouble is null)
                Deaf(log);
            database.SetDeaf(deaf: true);
            await readAll(stoppingToken);
        }

        database.SetDeaf(deaf: false);
        while (true)
        {
            List<string> all = [];
            while (told.TryDequeue(out var payload))
                all.Add(payload);
            all.RemoveAll(payload => payload == Probe);
            await heard(all, stoppingToken);
            if (told.IsEmpty)
                await connection.WaitAsync(stoppingToken); // Keepalive= in the connection string finds a dead peer

            // Waiting reads one notification; all others that are on their way come before this answer.
            await using var rest = new NpgsqlCommand("SELECT 1", connection);
            await rest.ExecuteNonQueryAsync(stoppingToken);
        }
    }

    private async Task<bool> HearsAsync(NpgsqlConnection connection, ConcurrentQueue<string> told, CancellationToken cancellationToken)
    {
        await using (var notify = source.CreateCommand($"NOTIFY {Notifications.Channel}, '{Probe}'"))
            await notify.ExecuteNonQueryAsync(cancellationToken);
        if (told.IsEmpty)
            await connection.WaitAsync(LongPause, cancellationToken);
        return !told.IsEmpty;
    }

    [LoggerMessage(LogLevel.Error, "The database connection carries no notifications, as with PgBouncer in transaction mode. "
        + "The portal is not ready: set ConnectionStrings:Direct to PostgreSQL itself or to a pool in session mode")]
    private static partial void Deaf(ILogger log);

    [LoggerMessage(LogLevel.Warning, "The database is unreachable: {Reason}. Agents stay connected and keep their events; trying again.")]
    private static partial void Lost(ILogger log, string reason);

    [LoggerMessage(LogLevel.Error, "Could not load the state from the database; trying again")]
    private static partial void Failed(ILogger log, Exception e);

    [LoggerMessage(LogLevel.Information, "Connected to the database.")]
    private static partial void Found(ILogger log);
}
