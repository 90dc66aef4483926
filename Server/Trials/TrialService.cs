using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>
/// Applies a revision on trial: wave by wave, each watched, and what was before committed again as a new revision when it does harm.
/// How far it is stands in the database, so another replica goes on where this one has left it; only the one that owns the operation
/// gives the revision to more nodes.
/// </summary>
public sealed class TrialService(TopologyService topologies, RevisionStore revisions, OperationStore operations, ClusterTurns turns,
    OperationRunner runner, LiveClusters live, ClusterLoader loader, AgentCommands agents, RollbackAlert alert, TimeProvider time)
    : IResumable
{
    /// <summary>The author of a rollback.</summary>
    private const string Portal = "portal";

    private static readonly TimeSpan LongestWaitForTurn = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(10);

    public string Kind => OperationKind.Apply;

    internal async Task<Answer<ClusterOperation>> StartAsync(TopologyEdit edit, CancellationToken cancellationToken)
    {
        var prepared = await topologies.PrepareAsync(edit, cancellationToken);
        if (prepared.Error is { } error)
            return new(null, error);
        var (there, topology) = prepared.Value!;
        var (head, status) = (there.Head, there.Snapshots.Now);
        var revision = head.Revision.Number + 1; // the ETag sees to it
        var inForce = head.LastInForce == head.Revision.Number ? head.Topology : CanonicalJson.ReadStored(head.Trial!.Base.Document);
        var baseline = TrialBaseline.Of(status, inForce, topology, revision) with { InForce = head.LastInForce };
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
                var saved = await topologies.SaveAsync(edit with { Trial = row }, cancellationToken);
                return saved.Value is { } info && info.Number != revision
                    ? PortalError.Of(Codes.Conflict, $"The document contains no changes.")
                    : saved.Error;
            },
        };
        return await runner.StartAsync(start, run => RunAsync(run, baseline, () => ReleaseAllAsync(run, baseline)), cancellationToken);
    }

    public async Task ResumeAsync(OperationRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        var baseline = StoredJson.Read<TrialBaseline>(run.Context!);
        if (await HasEndedAsync(run, baseline))
            return;
        await RunAsync(run, baseline, async () =>
        {
            // Agents that come back one after the other have not lost anything: the portal was away.
            var until = time.GetUtcNow() + Rollout.ReturnTimeout;
            while (time.GetUtcNow() < until
                && Picture(run).Nodes.Any(n => baseline.Peers.ContainsKey(n.Name) && !(n.Connected && n.Report is not null)))
                await run.PauseAsync(Rollout.LookEvery);
            return await ReleaseAllAsync(run, baseline);
        });
    }

    /// <summary>The last portal may have committed the outcome and died before it could store the operation's end.</summary>
    private async Task<bool> HasEndedAsync(OperationRun run, TrialBaseline baseline)
    {
        if (await revisions.FindAsync(run.ClusterId, baseline.Revision + 1, CancellationToken.None) is not { } next)
            return false;
        if (next.Info.By != Portal)
        {
            Finish(run, baseline); // users can save again only after the last wave
            return true;
        }

        if (await revisions.FindAsync(run.ClusterId, baseline.RollbackTarget(), CancellationToken.None) is not { } before
            || TopologyDiff.Compute(SecretMark.AddTo(before.Topology, SecretMark.In(next.Topology)), next.Topology).Count > 0)
            return false; // a recovery has replaced it
        TellRolledBack(run, baseline, next.Info.Number);
        run.Tell(o => o with
        {
            State = run.CancelledBy is null ? OperationState.RolledBack : OperationState.Cancelled,
            Error = o.Error ?? next.Info.Why,
        });
        return true;
    }

    private async Task RunAsync(OperationRun run, TrialBaseline baseline, Func<Task<Sentence?>> release)
    {
        Sentence? harm;
        try
        {
            harm = await release();
        }
        catch (OperationCanceledException) when (run.CancelledBy is not null)
        {
            await TakeBackAsync(run, baseline, $"cancelled by {run.CancelledBy}");
            run.Tell(o => o with { State = OperationState.Cancelled });
            return;
        }

        if (harm is null)
        {
            Finish(run, baseline);
            return;
        }

        await TakeBackAsync(run, baseline, harm);
        run.Tell(o => o with { State = OperationState.RolledBack });
    }

    /// <summary>What the last portal stored may lag behind what it did.</summary>
    private static void Finish(OperationRun run, TrialBaseline baseline)
    {
        foreach (var step in run.Now.Steps.Where(s => s.State == OperationState.Running && baseline.Peers.ContainsKey(s.Name)))
            run.Step(step.Name, OperationState.Done);
        run.Tell(o => o with { Error = null });
    }

    private static void TellRolledBack(OperationRun run, TrialBaseline baseline, long number)
    {
        foreach (var step in run.Now.Steps.Where(s => s.State == OperationState.Running))
            run.Step(step.Name, OperationState.RolledBack);
        run.Phase($"revision {number}", OperationState.Done, $"as revision {baseline.RollbackTarget()}");
    }

    /// <summary>Null: everybody has it and is well. Else what harm it did.</summary>
    private async Task<Sentence?> ReleaseAllAsync(OperationRun run, TrialBaseline baseline)
    {
        // After a restart of the portal nobody knows how the released nodes have fared, so they are watched anew.
        var rollout = new Rollout(baseline);
        while (true)
        {
            run.Ending.ThrowIfCancellationRequested();
            if (live.Find(run.ClusterId)?.Head is not { } head || head.Revision.Number != baseline.Revision)
                throw new OperationFailedException($"A newer revision has replaced this one.");
            if (head.Trial is not { } trial)
                return null;
            // The snapshot of a watched cluster can lag behind the revision that was just saved.
            var (picture, now) = (Picture(run), time.GetUtcNow());
            var step = picture.Cluster.Revision == baseline.Revision
                ? rollout.Next(ClusterView.Of(picture, now), trial.Released, now) : null;
            if (step is RolloutStep.Release { Nodes: null } && await TestNewServersAsync(run, baseline) is { } harm)
                step = new RolloutStep.RollBack(harm);
            Tell(run, trial.Released, step);
            if (step is RolloutStep.RollBack rollBack)
                return rollBack.Harm;
            await (step is RolloutStep.Release release ? ReleaseAsync(run, baseline, release.Nodes) : run.PauseAsync(Rollout.LookEvery));
        }
    }

    /// <summary>While the database is away the rollout pauses. The caller then watches the released nodes again.</summary>
    private async Task ReleaseAsync(OperationRun run, TrialBaseline baseline, IReadOnlyList<string>? nodes)
    {
        for (var isKnown = true; ; isKnown = false)
        {
            try
            {
                // A request that is being admitted, such as the cancellation, was planned from the nodes that have the revision now.
                await using var turn = await turns.TakeAsync(run.ClusterId, LongestWaitForTurn, run.Ending);
                if (await operations.FindAsync(run.ClusterId, run.Now.Id, run.Ending) is { CancelledBy: { } by })
                    run.Cancel(by);
                run.Ending.ThrowIfCancellationRequested();
                if (!isKnown)
                    await loader.ReadClustersAsync(run.ClusterId, run.Ending); // the failed commit may have been stored
                else
                    await loader.TakeAsync(await revisions.ReleaseAsync(run.ClusterId, baseline.Revision, run.Now.Id, nodes, run.Ending)
                        ?? throw new OperationFailedException($"Another portal has taken over the rollout."));
                return;
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                await run.PauseAsync(TimeSpan.FromSeconds(1));
            }
        }
    }

    private static void Tell(OperationRun run, IReadOnlySet<string> released, RolloutStep? step)
    {
        var finding = (step as RolloutStep.Watch)?.Finding?.Text ?? (step as RolloutStep.RollBack)?.Harm;
        foreach (var node in step is null ? [] : released.Where(n => finding is not null || StateOf(n) != OperationState.Done))
        {
            if (step is RolloutStep.Release or RolloutStep.Await)
                run.Step(node, OperationState.Done);
            else if (finding is null && step is RolloutStep.Watch watch)
                run.Step(node, OperationState.Running,
                    watch.Without.Contains(node, StringComparer.Ordinal) ? (Sentence)$"applying the revision" : $"checking health");
            else if (StateOf(node) != OperationState.Done || step is not RolloutStep.Watch { Finding.Kind: FindingKind.Pending })
                run.Step(node, OperationState.Running, finding);
        }

        foreach (var node in (step as RolloutStep.Await)?.Away ?? [])
            run.Step(node, OperationState.Waiting, $"disconnected; gets the revision when it reconnects");

        OperationState? StateOf(string node) => run.Now.Steps.FirstOrDefault(s => s.Name == node)?.State;
    }

    /// <summary>Commits what was before as a new revision, for everybody at once. As long as the database is away it is tried again.</summary>
    private async Task TakeBackAsync(OperationRun run, TrialBaseline baseline, Sentence harm)
    {
        var said = harm.ToString().EndsWith('.') ? (Sentence)$"Rolled back: {harm}" : $"Rolled back: {harm}.";
        run.Tell(o => o with { Error = Sentence.Text(said), MayCancel = false });
        while (live.Find(run.ClusterId)?.Head is { } head && head.Revision.Number == baseline.Revision)
        {
            try
            {
                if (await revisions.FindAsync(run.ClusterId, baseline.RollbackTarget(), CancellationToken.None) is not { } before)
                    throw new OperationFailedException($"There is no revision {baseline.RollbackTarget()} to go back to.");
                var saved = await topologies.SaveAsync(
                    new(new Actor(Portal, Roles.Admin), head.Name, before.Topology, head.ETag,
                        Sentence.Text($"revision {baseline.Revision} rolled back: {harm}"))
                    { What = AuditAction.Rollback, EndsTrial = run.Now.Id, Restores = before.Info.Number },
                        CancellationToken.None);
                if (saved.Error is { } error)
                    throw new OperationFailedException(
                        $"Revision {baseline.Revision} caused a failure ({harm}) and could not be rolled back: {error.Message}");
                TellRolledBack(run, baseline, saved.Value!.Number);
                if (run.CancelledBy is null)
                    await alert.SendAsync(run.ClusterId, run.Now, harm.ToString());
                await MoveBackAsync(run, baseline, saved.Value.Number);
                return;
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                await Task.Delay(TimeSpan.FromSeconds(1), time, CancellationToken.None);
            }
        }
    }

    private async Task<Sentence?> TestNewServersAsync(OperationRun run, TrialBaseline baseline)
    {
        var failures = await new NewServerReview(new HubChannel(ClusterOf(run), agents), ClusterView.Of(Picture(run)))
            .FailuresAsync(baseline.NewServers, run.Ending);
        run.Find(failures.Where(failure => !failure.IsHarm).Select(failure => failure.Text));
        return failures.FirstOrDefault(failure => failure.IsHarm).Text;
    }

    /// <summary>Nothing interrupts this, because a pin would stay behind.</summary>
    private async Task MoveBackAsync(OperationRun run, TrialBaseline baseline, long revision)
    {
        if (baseline.Owners is not { } owners)
            return;
        var back = new PlacementReturn(owners, revision) { IsCancellation = run.CancelledBy is not null };
        for (var began = time.GetTimestamp(); ; await Task.Delay(Rollout.LookEvery, time, CancellationToken.None))
        {
            var view = ClusterView.Of(Picture(run));
            foreach (var command in back.Next(view, time.GetElapsedTime(began)))
            {
                if (ActionPlanner.CoordinatorOf(view) is { } coordinator)
                    await agents.AskAsync(run.ClusterId, coordinator, command, LongestAnswer, CancellationToken.None);
            }

            if (back.IsOver)
                break;
        }

        run.Find(back.Findings);
    }

    private ClusterStatus Picture(OperationRun run) => ClusterOf(run).Snapshots.Now;

    private LiveCluster ClusterOf(OperationRun run) =>
        live.Find(run.ClusterId) ?? throw new OperationFailedException($"The cluster was deleted meanwhile.");
}
