using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>
/// Starts staged rollouts, and drives their <see cref="Rollout"/>. The database shows how far one is, so another portal goes on where
/// this one has left it. Only the portal that owns the operation gives the revision to more nodes.
/// </summary>
public sealed class TrialService(RolloutServices portal, OperationRunner runner) : IResumable
{
    private static readonly TimeSpan DatabaseRetry = TimeSpan.FromSeconds(1);

    public string Kind => OperationKind.Apply;

    internal async Task<Answer<ClusterOperation>> StartAsync(TopologyEdit edit, CancellationToken cancellationToken)
    {
        var prepared = await portal.Topologies.PrepareAsync(edit, cancellationToken);
        if (prepared.Error is { } error)
            return new(null, error);
        var (there, topology) = prepared.Value!;
        var (head, status) = (there.Head, there.Snapshots.Now.WithoutWatch());
        var revision = head.Revision.Number + 1; // the ETag sees to it
        var inForce = head.LastInForce == head.Revision.Number ? head.Topology : CanonicalJson.ReadStored(head.Trial!.Base.Document);
        var baseline = StagedBaseline.Of(status, inForce, topology, revision) with { InForce = head.LastInForce };
        // After an unfinished rollout some nodes run another revision, so the change may mean more to them.
        if (head.Trial is not null && baseline.Staging.Order is RolloutOrder.Immediate or RolloutOrder.Services)
            baseline = baseline with { Staging = baseline.Staging with { Order = RolloutOrder.Gradual } };
        var start = new OperationStart(head.Id, Kind, $"revision {revision}", edit.By.Name, edit.Why)
        {
            Revision = revision,
            Nodes = baseline.Staging.Order == RolloutOrder.Immediate ? []
                : TrialWaves.All(ClusterView.Of(status with { Topology = topology }), baseline.Staging).SelectMany(w => w),
            Context = StoredJson.Write(baseline),
            Insert = async row =>
            {
                var saved = await portal.Topologies.SaveAsync(edit with { Trial = row }, cancellationToken);
                return saved.Value is { } info && info.Number != revision
                    ? PortalError.Of(Codes.Conflict, $"The document contains no changes.")
                    : saved.Error;
            },
        };
        return await runner.StartAsync(start, run => DriveAsync(run, baseline, RolloutProgress.Initial), cancellationToken);
    }

    /// <summary>The last portal may have committed the outcome, and died before it could store the operation's end.</summary>
    public async Task ResumeAsync(OperationRun run)
    {
        var baseline = StoredJson.Read<StagedBaseline>(run.Context!);
        var next = await portal.Revisions.FindAsync(run.ClusterId, baseline.Revision + 1, CancellationToken.None);
        if (next is { Info.By: not PortalRollout.Author })
        {
            Finish(run, baseline); // users can save again only after the last wave
            return;
        }

        var host = new PortalRollout(portal, run, baseline);
        var progress = RolloutProgress.Initial;
        if (await host.FindRollbackAsync() is { } rollback)
        {
            run.Tell(operation => operation with { Error = operation.Error ?? rollback.Why, MayCancel = false });
            await host.AnnounceIfMissedAsync(rollback);
            progress = baseline.ProgressAfter(rollback.Number);
            if (portal.Time.GetUtcNow() - rollback.At > Rollout.LongestAbsence)
                baseline = WithPinnedOwnersOnly(baseline);
        }

        await AwaitAgentsAsync(run, baseline, host);
        await DriveAsync(run, baseline, progress);
    }

    /// <summary>Long after the rollback, a move would surprise everybody. The rollout's own pins must still go.</summary>
    private static StagedBaseline WithPinnedOwnersOnly(StagedBaseline baseline)
    {
        var pinned = baseline.Owners.Where(owner => baseline.Pinned.Contains(owner.Key, StringComparer.Ordinal));
        return baseline with { Owners = pinned.ToDictionary(StringComparer.Ordinal) };
    }

    /// <summary>What the last portal stored may lag behind what it did.</summary>
    private static void Finish(OperationRun run, StagedBaseline baseline)
    {
        foreach (var step in run.Now.Steps.Where(s => s.State == OperationState.Running && baseline.Peers.ContainsKey(s.Name)))
            run.Step(step.Name, OperationState.Done);
        run.Tell(o => o with { Error = null });
    }

    /// <summary>Agents that come back one after the other have not lost anything: the portal was away.</summary>
    private async Task AwaitAgentsAsync(OperationRun run, StagedBaseline baseline, PortalRollout host)
    {
        var until = portal.Time.GetUtcNow() + Rollout.ReturnTimeout;
        while (portal.Time.GetUtcNow() < until && !run.Ending.IsCancellationRequested && host.Look().Status.Nodes.Any(IsAwaited))
            await Task.Delay(Rollout.LookEvery, portal.Time, CancellationToken.None);

        bool IsAwaited(NodeStatus node) => baseline.Peers.ContainsKey(node.Name) && node is not { Connected: true, Report: not null };
    }

    private async Task DriveAsync(OperationRun run, StagedBaseline baseline, RolloutProgress stored)
    {
        var host = new PortalRollout(portal, run, baseline);
        var rollout = new Rollout(new StagedPolicy(baseline), host, stored, portal.Time.GetUtcNow());
        while (!rollout.Progress.IsOver)
            await Task.Delay(await AdvanceAsync(run, rollout), portal.Time, CancellationToken.None);

        var end = rollout.Progress;
        if (end.Phase == RolloutPhase.Confirmed)
        {
            Finish(run, baseline);
            return;
        }

        if (end.Phase != RolloutPhase.Undone)
            throw new OperationFailedException($"A newer revision has replaced this one.");
        host.TellRolledBack(end.Rollback);
        run.Find(end.Reasons.Select(Sentence.Reported));
        run.Tell(operation => operation with { State = run.CancelledBy is null ? OperationState.RolledBack : OperationState.Cancelled });
    }

    /// <returns>The time until the next step.</returns>
    private async Task<TimeSpan> AdvanceAsync(OperationRun run, Rollout rollout)
    {
        try
        {
            // An undo that is decided goes on while the portal stops, because clients wait for it.
            if (run.CancelledBy is not null)
                await rollout.CancelAsync();
            else if (rollout.Progress.Phase != RolloutPhase.Undoing)
                run.Ending.ThrowIfCancellationRequested();
            return await rollout.AdvanceAsync(portal.Time.GetUtcNow()) ? TimeSpan.Zero : Rollout.LookEvery;
        }
        catch (OperationCanceledException) when (run.CancelledBy is not null && rollout.Progress.IsUndecided)
        {
            return TimeSpan.Zero;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            return DatabaseRetry;
        }
    }
}
