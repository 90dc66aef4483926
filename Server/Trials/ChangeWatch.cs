using System.Collections.Concurrent;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>A revision that all nodes have been given at once, with what is needed to judge it.</summary>
/// <param name="Status">The cluster before the change.</param>
/// <param name="Problems">What the nodes have found in the draft.</param>
internal sealed record PlainChange(
    ClusterHead Before, ClusterHead After, string By, ClusterStatus Status, Outlook Outlook, IReadOnlyList<ValidationProblem> Problems);

/// <summary>
/// Undoes a plain change that ends a service, by the same <see cref="PlainPolicy"/> as an agent without a portal. The watch is no
/// operation and holds no turn, so it blocks nothing. It is stored, so that the next portal goes on with it.
/// </summary>
public sealed partial class ChangeWatch(
    RolloutServices portal, ChangeWatchStore store, Database database, IHostApplicationLifetime lifetime, ILogger<ChangeWatch> log)
    : BackgroundService
{
    private static readonly TimeSpan DatabaseRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AdoptEvery = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<(Guid Cluster, long Revision), Task> _running = new();

    /// <summary>Returns at once. The next revision ends the watch.</summary>
    internal void Begin(PlainChange change) => Launch(change.After.Id, change.After.Revision.Number, () => WatchAsync(change));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(AdoptEvery, portal.Time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
                await AdoptAsync(stoppingToken);
        }
        finally
        {
            await Task.WhenAll(_running.Values); // each hands its watch over
        }
    }

    [LoggerMessage(LogLevel.Error, "Revision {Revision} of {Cluster} is no longer watched")]
    private static partial void LogFailed(ILogger log, long revision, string? cluster, Exception error);

    [LoggerMessage(LogLevel.Error, "Revision {Revision} of {Cluster} has ended a service, and could not be rolled back: {Reasons}")]
    private static partial void LogNotUndone(ILogger log, long revision, string? cluster, string reasons);

    private string? NameOf(Guid cluster) => portal.Live.Find(cluster)?.Head.Name;

    private async Task AdoptAsync(CancellationToken stoppingToken)
    {
        if (database.Away || lifetime.ApplicationStopping.IsCancellationRequested)
            return;
        try
        {
            foreach (var (change, progress) in await store.AdoptAsync(Rollout.LongestAbsence, stoppingToken))
                Launch(change.ClusterId, change.Revision, () => ResumeAsync(change, StoredJson.Read<RolloutProgress>(progress)));
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            // The listener says so; tried again at the next tick.
        }
    }

    /// <summary>A watch of this portal stays as it is, also if its lease has expired while the database was away.</summary>
    private void Launch(Guid cluster, long revision, Func<Task> watch)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_running.TryAdd((cluster, revision), ended.Task))
            _ = Task.Run(RunAsync, CancellationToken.None);

        async Task RunAsync()
        {
            try
            {
                await watch();
            }
            catch (Exception e)
            {
                if (!lifetime.ApplicationStopping.IsCancellationRequested && !Database.IsAway(e))
                    LogFailed(log, revision, NameOf(cluster), e);
            }

            _running.TryRemove((cluster, revision), out _);
            ended.SetResult();
        }
    }

    private async Task WatchAsync(PlainChange change)
    {
        var before = change.Before;
        var after = change.After;
        var plan = new TopologyPlan(change.Problems, TopologyDiff.Compute(before.Topology, after.Topology))
        {
            Impacts = change.Outlook.Impacts,
            Caveats = change.Outlook.Caveats,
        };
        var status = change.Status.WithoutWatch();
        var view = ClusterView.Of(status);
        if (view.Reports.Count == 0 || !new ServiceWatch(view, plan, after.Revision.Number).IsNeeded)
            return;

        var start = RolloutStart.Of(after.Revision, before.Topology, status, plan, action: null);
        await DriveAsync(new(after.Id, start.Revision, change.By, start.Status, start.Plan), start, RolloutProgress.Initial);
    }

    private async Task ResumeAsync(WatchedChange change, RolloutProgress stored)
    {
        if (await portal.Revisions.PredecessorAsync(change.ClusterId, change.Revision, CancellationToken.None) is { } previous)
            await DriveAsync(change, new(change.Revision, Hash: "", CanonicalJson.Write(previous), change.Status, change.Plan), stored);
    }

    private async Task DriveAsync(WatchedChange change, RolloutStart start, RolloutProgress stored)
    {
        var host = new PlainChangeHost(portal, store, change, start, stored);
        var rollout = new Rollout(new PlainPolicy(start), host, stored, portal.Time.GetUtcNow());
        try
        {
            while (!rollout.Progress.IsOver && host.IsOurs && portal.Live.Find(change.ClusterId) is not null)
                await Task.Delay(await AdvanceAsync(rollout, host), portal.Time, lifetime.ApplicationStopping);
        }
        catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            await store.HandOverAsync(change);
            return;
        }

        if (rollout.Progress.Phase == RolloutPhase.UndoFailed)
            LogNotUndone(log, change.Revision, NameOf(change.ClusterId), string.Join(" / ", rollout.Progress.Reasons));
        await store.RemoveAsync(change);
    }

    /// <returns>The time until the next step.</returns>
    private async Task<TimeSpan> AdvanceAsync(Rollout rollout, PlainChangeHost host)
    {
        try
        {
            var isDue = await rollout.AdvanceAsync(portal.Time.GetUtcNow());
            await host.RenewAsync(rollout.Progress);
            return isDue ? TimeSpan.Zero : Rollout.LookEvery;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            return DatabaseRetry;
        }
    }
}
