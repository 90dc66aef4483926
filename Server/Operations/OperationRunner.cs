using System.Collections.Concurrent;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>
/// Carries operations out in the background, shows and stores their progress, and cancels them. One that can be gone on with is left
/// to another replica when this one ends.
/// </summary>
public sealed partial class OperationRunner(LiveClusters live, OperationStore store, AuditLog audit, TimeProvider time, IHostApplicationLifetime lifetime, ILogger<OperationRunner> log)
{
    private static readonly TimeSpan SaveAtMostEvery = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RenewEvery = OperationStore.Lease / 3;

    private readonly ConcurrentDictionary<Guid, OperationRun> _running = new();

    /// <summary>Starts an operation and answers how it begins. Works without the database, too: an operator must be able to act.</summary>
    public async Task<ClusterOperation> StartAsync(Guid clusterId, ClusterOperation first, Func<OperationRun, Task> work, string? context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(first);
        try
        {
            await store.AddAsync(clusterId, first, context, time.GetUtcNow(), cancellationToken);
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            NotStored(log, first.Kind, e.Message);
        }

        return Begin(clusterId, first, context, work);
    }

    /// <summary>Goes on with an operation that is stored already and belongs to this replica.</summary>
    public ClusterOperation Begin(Guid clusterId, ClusterOperation first, string? context, Func<OperationRun, Task> work)
    {
        ArgumentNullException.ThrowIfNull(first);
        var run = new OperationRun(clusterId, first, context, time, o => live.Find(clusterId)?.Operated(o), lifetime.ApplicationStopping);
        _running[first.Id] = run;
        live.Find(clusterId)?.Operated(first);
        _ = Task.Run(() => RunAsync(run, work), CancellationToken.None);
        return first;
    }

    public async Task<Answer<ClusterOperation>> CancelAsync(Actor actor, string cluster, Guid id, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(actor);
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<ClusterOperation>(cluster);
        var run = _running.TryGetValue(id, out var ours) && ours.ClusterId == head.Id ? ours : null;
        var known = run?.Now ?? (await store.FindAsync(head.Id, id, cancellationToken))?.Operation;
        if (known is null)
            return Answers.Not<ClusterOperation>(Codes.NotFound, $"Cluster \"{cluster}\" has no operation {id}.");
        if (known.State != OperationState.Running || !known.MayCancel)
            return Answers.Not<ClusterOperation>(Codes.Conflict, known.State == OperationState.Running ? (Sentence)$"This operation cannot be cancelled." : $"The operation has already finished.");
        if (run is not null)
            await CancelHereAsync(run, actor.Name);
        else if (!await store.AskToCancelAsync(head.Id, id, actor.Name, cancellationToken))
            return Answers.Not<ClusterOperation>(Codes.Conflict, $"The operation has already finished.");
        return Answers.Ok(known);
    }

    /// <summary>Shows what is stored of these clusters' operations.</summary>
    public async Task ReadAsync(Guid[] clusters, CancellationToken cancellationToken)
    {
        foreach (var (cluster, operation) in await store.NewestAsync(clusters, ClusterPicture.ShownOperations, cancellationToken))
        {
            if (!_running.ContainsKey(operation.Id))
                live.Find(cluster)?.OperationRead(operation);
        }
    }

    /// <summary>Another replica says that an operation has moved on, or that someone wants its end.</summary>
    public async Task HeardAsync(Guid clusterId, Guid id, CancellationToken cancellationToken)
    {
        if (await store.FindAsync(clusterId, id, cancellationToken) is not { } found)
            return;
        if (_running.TryGetValue(id, out var run) && found.CancelledBy is { } by)
            run.Cancel(by);
        else if (run is null)
            live.Find(clusterId)?.OperationRead(found.Operation);
    }

    /// <summary>Stored first, so that a portal that resumes the operation knows. It works without the database too.</summary>
    private async Task CancelHereAsync(OperationRun run, string by)
    {
        try
        {
            await store.AskToCancelAsync(run.ClusterId, run.Now.Id, by, CancellationToken.None).WaitAsync(RenewEvery, time);
        }
        catch (Exception e) when (e is TimeoutException || Database.IsAway(e))
        {
            NotStored(log, run.Now.Kind, e.Message);
        }

        run.Cancel(by);
    }

    private async Task RunAsync(OperationRun run, Func<OperationRun, Task> work)
    {
        using var over = new CancellationTokenSource();
        var keeping = KeepAsync(run, over.Token);
        var goesOn = false;
        try
        {
            await work(run);
            if (run.Now.State == OperationState.Running)
                run.Tell(o => o with { State = OperationState.Done });
        }
        catch (OperationCanceledException) when (run.Ending.IsCancellationRequested)
        {
            goesOn = run.CancelledBy is null;
            if (!goesOn)
                run.Tell(o => o with { State = OperationState.Cancelled, Error = Sentence.Text($"Cancelled by {run.CancelledBy}.") });
        }
        catch (OperationFailedException e)
        {
            run.Tell(o => o with { State = OperationState.Failed, Error = e.Message });
        }
        catch (Exception e)
        {
            // Whatever went wrong, the person who waits is told, and the portal goes on.
            Broken(log, run.Now.Kind, e);
            run.Tell(o => o with { State = OperationState.Failed, Error = Sentence.Text(Database.IsAway(e) ? (Sentence)$"The database became unreachable." : $"An internal error occurred. See the portal's log.") });
        }

        await over.CancelAsync();
        await keeping;
        _running.TryRemove(run.Now.Id, out _);
        await (goesOn ? HandOverAsync(run) : EndAsync(run));
        run.Dispose();
    }

    /// <summary>Stores what is new, and shows the other replicas that somebody is at it.</summary>
    private async Task KeepAsync(OperationRun run, CancellationToken over)
    {
        var (saved, savedAt) = (run.Now, time.GetUtcNow());
        while (!over.IsCancellationRequested)
        {
            await Task.Delay(SaveAtMostEvery, time, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var now = run.Now;
            if (ReferenceEquals(now, saved) && time.GetUtcNow() - savedAt < RenewEvery)
                continue;
            try
            {
                await SaveAsync(run, now);
                (saved, savedAt) = (now, time.GetUtcNow());
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                // Tried again in a moment; whoever must not act without the database asks it first.
            }
        }
    }

    private async Task SaveAsync(OperationRun run, ClusterOperation now)
    {
        var (isOurs, cancelledBy) = await store.SaveAsync(run.ClusterId, now, run.Context, CancellationToken.None);
        if (cancelledBy is not null && now.MayCancel)
            run.Cancel(cancelledBy);
        else if (!isOurs && await store.FindAsync(run.ClusterId, now.Id, CancellationToken.None) is null)
            await store.AddAsync(run.ClusterId, now, run.Context, time.GetUtcNow(), CancellationToken.None); // begun while the database was away
        else if (!isOurs)
            run.Lose();
    }

    private async Task EndAsync(OperationRun run)
    {
        run.Tell(o => o with { EndedAt = time.GetUtcNow(), MayCancel = false });
        var ended = run.Now;

        // Until its end is stored it counts as running, which blocks changes, and no portal adopts its own operations.
        for (var attempt = 0; attempt == 0 || !lifetime.ApplicationStopping.IsCancellationRequested; attempt++)
        {
            try
            {
                await SaveAsync(run, ended);
                break;
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                if (attempt == 0)
                    NotStored(log, ended.Kind, e.Message);
                await Task.Delay(RenewEvery, time, lifetime.ApplicationStopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        await audit.TryWriteAsync(ended.By, ended.Kind, live.Find(run.ClusterId)?.Head.Name, $"{ended.Subject}", ended.Error ?? "ok", CancellationToken.None);
    }

    private async Task HandOverAsync(OperationRun run)
    {
        try
        {
            await store.HandOverAsync(run.Now.Id, CancellationToken.None);
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            NotStored(log, run.Now.Kind, e.Message); // the lease runs out by itself
        }
    }

    [LoggerMessage(LogLevel.Warning, "The operation {Kind} could not be stored: {Reason}")]
    private static partial void NotStored(ILogger log, string kind, string reason);

    [LoggerMessage(LogLevel.Error, "The operation {Kind} failed")]
    private static partial void Broken(ILogger log, string kind, Exception e);
}
