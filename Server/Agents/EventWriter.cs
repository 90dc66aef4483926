using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using Npgsql;

namespace ClusterPortal.Server.Agents;

/// <summary>
/// Stores and shows agents' events. Those that wait meanwhile share the next transaction, so a fleet that returns all at once needs few
/// commits and leaves most database connections to everything else.
/// </summary>
public sealed class EventWriter(EventStore store, LiveClusters live, Database database) : IDisposable
{
    /// <summary>Each takes a lock, of which PostgreSQL plans 64 for a connection.</summary>
    private const int MostBatches = 50;

    private const int EnoughEvents = 500;

    /// <summary>Well below the 10 s after which an agent gives up on its connection.</summary>
    private static readonly TimeSpan LongestQueueing = TimeSpan.FromSeconds(3);

    private readonly SemaphoreSlim _writers = new(4, 4);
    private readonly Lock _gate = new();
    private readonly LinkedList<Waiting> _waiting = [];

    public void Dispose() => _writers.Dispose();

    /// <returns>True: the batch is committed. False: its turn or its lock did not come in time, or the database is away.</returns>
    public async Task<bool> WriteAsync(EventBatch batch)
    {
        var mine = new LinkedListNode<Waiting>(new(batch));
        lock (_gate)
            _waiting.AddLast(mine);
        if (await _writers.WaitAsync(LongestQueueing, CancellationToken.None))
        {
            try
            {
                while (TakeUnlessTaken(mine) is { Count: > 0 } some)
                    await WriteAsync(some);
            }
            finally
            {
                _writers.Release();
            }
        }

        return !Withdraw(mine) && await mine.Value.Stored.Task;
    }

    private List<Waiting> TakeUnlessTaken(LinkedListNode<Waiting> mine)
    {
        List<Waiting> some = [];
        lock (_gate)
        {
            if (mine.List is null)
                return some;
            for (var events = 0; _waiting.First?.Value is { } next && some.Count < MostBatches && events < EnoughEvents;)
            {
                _waiting.RemoveFirst();
                some.Add(next);
                events += next.Batch.Events.Count;
            }
        }

        return some;
    }

    private bool Withdraw(LinkedListNode<Waiting> mine)
    {
        lock (_gate)
        {
            if (mine.List is null)
                return false;
            _waiting.Remove(mine);
            return true;
        }
    }

    private async Task WriteAsync(List<Waiting> some)
    {
        try
        {
            // Not cancelled with one agent's connection: the transaction is that of many.
            foreach (var stored in await store.AddAsync(some.ConvertAll(w => w.Batch), CancellationToken.None))
                live.Find(stored.Key)?.Happened([.. stored]);
            some.ForEach(w => w.Stored.SetResult(true));
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            database.Failed(e);
            some.ForEach(w => w.Stored.SetResult(false));
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.LockNotAvailable)
        {
            // By cluster, so that the one that is locked is waited for once, and not once for each of its agents.
            var clusters = some.GroupBy(w => w.Batch.ClusterId).ToList();
            if (clusters.Count == 1)
            {
                some.ForEach(w => w.Stored.SetResult(false));
                return;
            }

            foreach (var cluster in clusters)
                await WriteAsync([.. cluster]);
        }
        catch (Exception e) when (some is [var only])
        {
            only.Stored.SetException(e);
        }
        catch (Exception) when (some.Count > 1)
        {
            foreach (var one in some) // one that is refused must not take the others with it
                await WriteAsync([one]);
        }
    }

    private sealed record Waiting(EventBatch Batch)
    {
        public TaskCompletionSource<bool> Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
