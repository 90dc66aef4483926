using System.Collections.Concurrent;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>
/// Lets one caller at a time act on a cluster, across all portals. While the database is away, it orders only this portal's callers,
/// because an operator must still be able to act.
/// </summary>
public sealed class ClusterTurns(NpgsqlDataSource source, Database database, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan TryEvery = TimeSpan.FromMilliseconds(25);

    private readonly ConcurrentDictionary<Guid, SemaphoreSlim> _clusters = new();

    /// <summary>A turn holds one connection while its work needs others, so turns get only a quarter of the pool.</summary>
    private readonly SemaphoreSlim _connections =
        new(Math.Max(1, new NpgsqlConnectionStringBuilder(source.ConnectionString).MaxPoolSize / 4));

    public void Dispose() => _connections.Dispose();

    /// <returns>Null: the turn did not come within <paramref name="patience"/>.</returns>
    internal async Task<Turn?> TakeAsync(Guid cluster, TimeSpan patience, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var (turn, isTaken) = (new Turn(), false);
        try
        {
            await turn.EnterAsync(_clusters.GetOrAdd(cluster, _ => new(1, 1)), either.Token);
            if (!database.Away)
            {
                await turn.EnterAsync(_connections, either.Token);
                await LockAsync(turn, cluster, either.Token);
            }

            isTaken = true;
            return turn;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            if (!isTaken)
                await turn.DisposeAsync();
        }
    }

    /// <summary>The lock of a transaction works through a pooler. The database ends that of a frozen portal after a minute.</summary>
    private async Task LockAsync(Turn turn, Guid cluster, CancellationToken cancellationToken)
    {
        try
        {
            var connection = turn.Connection = await source.OpenConnectionAsync(cancellationToken);
            turn.Transaction = await connection.BeginTransactionAsync(cancellationToken);
            await using var command = new NpgsqlCommand(
                $"SELECT pg_try_advisory_xact_lock(hashtext($1), 4), {TransactionLimits.LimitIdleness}",
                connection)
            { CommandTimeout = 3, Parameters = { new() { Value = cluster.ToString() } } };
            while (await command.ExecuteScalarAsync(cancellationToken) is not true)
                await Task.Delay(TryEvery, time, cancellationToken);
            turn.IsShared = true;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            // The turn counts on this portal alone.
        }
    }

    internal sealed class Turn : IAsyncDisposable
    {
        private readonly List<SemaphoreSlim> _entered = [];

        /// <value>The database holds the lock, so the other portals wait too.</value>
        public bool IsShared { get; set; }

        public NpgsqlConnection? Connection { get; set; }

        public NpgsqlTransaction? Transaction { get; set; }

        public async Task EnterAsync(SemaphoreSlim semaphore, CancellationToken cancellationToken)
        {
            await semaphore.WaitAsync(cancellationToken);
            _entered.Add(semaphore);
        }

        public async ValueTask DisposeAsync()
        {
            try
            {
                await using var connection = Connection;
                await using var transaction = Transaction;
            }
            catch (Exception e) when (e is PostgresException || Database.IsAway(e))
            {
                // The lock has ended with its session.
            }
            finally
            {
                _entered.ForEach(semaphore => semaphore.Release());
            }
        }
    }
}
