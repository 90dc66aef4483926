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
/// operation and holds no turn, so it blocks nothing. It is kept in memory only: if this portal ends, the change stays.
/// </summary>
public sealed partial class ChangeWatch(RolloutServices portal, IHostApplicationLifetime lifetime, ILogger<ChangeWatch> log)
{
    private static readonly TimeSpan DatabaseRetry = TimeSpan.FromSeconds(1);

    /// <summary>Returns at once. The next revision ends the watch, so a cluster has only one.</summary>
    internal void Begin(PlainChange change) => _ = Task.Run(() => WatchSafelyAsync(change), CancellationToken.None);

    [LoggerMessage(LogLevel.Error, "Revision {Revision} of {Cluster} is no longer watched")]
    private static partial void LogFailed(ILogger log, long revision, string cluster, Exception error);

    [LoggerMessage(LogLevel.Error, "Revision {Revision} of {Cluster} has ended a service, and could not be rolled back: {Reasons}")]
    private static partial void LogNotUndone(ILogger log, long revision, string cluster, string reasons);

    private async Task WatchSafelyAsync(PlainChange change)
    {
        try
        {
            await WatchAsync(change);
        }
        catch (Exception e)
        {
            if (!lifetime.ApplicationStopping.IsCancellationRequested)
                LogFailed(log, change.After.Revision.Number, change.After.Name, e);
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

        var policy = new PlainPolicy(RolloutStart.Of(after.Revision, before.Topology, status, plan, action: null));
        var rollout = new Rollout(policy, new PlainChangeHost(portal, change), RolloutProgress.Initial, portal.Time.GetUtcNow());
        while (!rollout.Progress.IsOver && portal.Live.Find(after.Id) is not null)
            await Task.Delay(await AdvanceAsync(rollout), portal.Time, lifetime.ApplicationStopping);
        if (rollout.Progress.Phase == RolloutPhase.UndoFailed)
            LogNotUndone(log, after.Revision.Number, after.Name, string.Join(" / ", rollout.Progress.Reasons));
    }

    /// <returns>The time until the next step.</returns>
    private async Task<TimeSpan> AdvanceAsync(Rollout rollout)
    {
        try
        {
            return await rollout.AdvanceAsync(portal.Time.GetUtcNow()) ? TimeSpan.Zero : Rollout.LookEvery;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            return DatabaseRetry;
        }
    }
}
