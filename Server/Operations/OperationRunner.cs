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

    /// <summary>Each is listed from before its insert until its end is stored.</summary>
    private readonly ConcurrentDictionary<Guid, OperationRun> _running = new();
    private readonly Lock _starting = new();

    /// <summary>
    /// Starts an operation unless one of its <see cref="Rivals"/> runs. Works without the database too, because an operator must be able
    /// to act; it then sees only the rivals that this portal knows of.
    /// </summary>
    internal async Task<Answer<ClusterOperation>> StartAsync(
        OperationStart start, Func<OperationRun, Task> work, CancellationToken cancellationToken)
    {
        var (first, rivals) = (Build(start), Rivals.Of(start.Kind));
        OperationRun run;
        lock (_starting)
        {
            if (rivals is not null && _running.Values.Any(r => r.ClusterId == start.ClusterId && rivals.Include(r.Now)))
                return new(null, rivals.Error);
            run = Register(start.ClusterId, first, start.Context);
        }

        var started = false;
        try
        {
            var refusal = start.Insert is { } insert
                ? await insert(store.Row(start.ClusterId, first, start.Context))
                : await InsertAsync(run, rivals, cancellationToken);
            if (refusal is not null)
                return new(null, refusal);
            Launch(run, work);
            started = true;
            return Answers.Ok(first);
        }
        finally
        {
            if (!started)
                Release(run);
        }
    }

    /// <summary>Takes over the stored operations that no portal runs. That includes an own one whose commit was never confirmed.</summary>
    internal async Task AdoptAsync(Func<AdoptedOperation, OperationRun, Task> work, CancellationToken cancellationToken)
    {
        if (lifetime.ApplicationStopping.IsCancellationRequested)
            return; // it would take back what it has just handed over
        foreach (var adopted in await store.AdoptAsync([.. _running.Keys], cancellationToken))
        {
            if (!_running.ContainsKey(adopted.Operation.Id))
                Launch(Register(adopted.ClusterId, adopted.Operation, adopted.Context), run => work(adopted, run));
        }
    }

    public async Task<Answer<ClusterOperation>> CancelAsync(Actor actor, string cluster, Guid id, CancellationToken cancellationToken)
    {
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

    private ClusterOperation Build(OperationStart start) => new()
    {
        Id = Guid.NewGuid(),
        Kind = start.Kind,
        Subject = Sentence.Text(start.Subject),
        By = start.By,
        Why = Sentence.Text(Sentence.Verbatim(start.Why)),
        StartedAt = time.GetUtcNow(),
        State = OperationState.Running,
        MayCancel = start.MayCancel,
        Revision = start.Revision,
        Request = start.Request,
        Steps = [.. start.Nodes.Select(Sentence.Verbatim).Select(node => new OperationStep(Sentence.Text(node), OperationState.Waiting))],
        Drill = start.Drill,
    };

    private async Task<PortalError?> InsertAsync(OperationRun run, Rivals? rivals, CancellationToken cancellationToken)
    {
        // A client sees the end of an operation a moment before it is stored, and may start the next one at once.
        Guid[] ended = [.. _running.Values.Select(r => r.Now).Where(o => o.State != OperationState.Running).Select(o => o.Id)];
        try
        {
            var row = store.Row(run.ClusterId, run.Now, run.Context);
            return await store.TryAddAsync(row, rivals?.Kinds ?? [], ended, cancellationToken) ? null : rivals?.Error;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            NotStored(log, run.Now.Kind, e.Message);
            var known = live.Find(run.ClusterId)?.Snapshots.Now.Operations ?? [];
            return rivals is not null && known.Any(o => rivals.Include(o) && !ended.Contains(o.Id)) ? rivals.Error : null;
        }
    }

    private OperationRun Register(Guid clusterId, ClusterOperation first, string? context) => _running[first.Id] =
        new OperationRun(clusterId, first, context, time, o => live.Find(clusterId)?.Operated(o), lifetime.ApplicationStopping);

    private void Launch(OperationRun run, Func<OperationRun, Task> work)
    {
        live.Find(run.ClusterId)?.Operated(run.Now);
        _ = Task.Run(() => RunAsync(run, work), CancellationToken.None);
    }

    private void Release(OperationRun run)
    {
        _running.TryRemove(run.Now.Id, out _);
        run.Dispose();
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
                run.End(OperationState.Cancelled, $"Cancelled by {run.CancelledBy}.");
        }
        catch (OperationWithdrawnException e)
        {
            run.End(OperationState.Cancelled, e.Reason);
        }
        catch (OperationFailedException e)
        {
            run.End(OperationState.Failed, e.Reason);
        }
        catch (Exception e)
        {
            // Whatever went wrong, the person who waits is told, and the portal goes on.
            Broken(log, run.Now.Kind, e);
            run.End(OperationState.Failed,
                Database.IsAway(e) ? (Sentence)$"The database became unreachable." : $"An internal error occurred. See the portal's log.");
        }

        await over.CancelAsync();
        try
        {
            await keeping;
            await (goesOn ? HandOverAsync(run) : EndAsync(run));
        }
        finally
        {
            Release(run);
        }
    }

    /// <summary>Stores what is new, and shows the other replicas that somebody is at it.</summary>
    private async Task KeepAsync(OperationRun run, CancellationToken over)
    {
        var (saved, savedContext, savedAt) = (run.Now, run.Context, time.GetUtcNow());
        while (!over.IsCancellationRequested)
        {
            await Task.Delay(SaveAtMostEvery, time, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var (context, now) = (run.Context, run.Now);
            if (ReferenceEquals(now, saved) && context == savedContext && time.GetUtcNow() - savedAt < RenewEvery)
                continue;
            try
            {
                await SaveAsync(run, now, context);
                (saved, savedContext, savedAt) = (now, context, time.GetUtcNow());
                run.Stored(context);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                // Tried again in a moment; whoever must not act without the database asks it first.
            }
        }
    }

    private async Task SaveAsync(OperationRun run, ClusterOperation now, string? context)
    {
        var (isOurs, cancelledBy) = await store.SaveAsync(run.ClusterId, now, context, CancellationToken.None);
        if (cancelledBy is not null && now.MayCancel)
            run.Cancel(cancelledBy);
        else if (!isOurs && await store.FindAsync(run.ClusterId, now.Id, CancellationToken.None) is null)
            await store.AddAsync(run.ClusterId, now, context, CancellationToken.None); // begun without the database
        else if (!isOurs)
            run.Lose();
    }

    private async Task EndAsync(OperationRun run)
    {
        run.Tell(o => o with { EndedAt = time.GetUtcNow(), MayCancel = false });
        var ended = run.Now;

        // Until its end is stored it counts as running, which blocks changes and its rivals.
        for (var attempt = 0; attempt == 0 || !lifetime.ApplicationStopping.IsCancellationRequested; attempt++)
        {
            try
            {
                await SaveAsync(run, ended, run.Context);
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
