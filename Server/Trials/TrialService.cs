using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>
/// Applies a revision on trial: wave by wave, each watched, and what was before committed again as a new revision when it does harm.
/// How far it is stands in the database, so another replica goes on where this one has left it; only the one that owns the operation
/// gives the revision to more nodes.
/// </summary>
public sealed class TrialService(TopologyService topologies, RevisionStore revisions,
    OperationRunner runner, LiveClusters live, ClusterLoader loader, TimeProvider time) : IResumable
{
    /// <summary>The author of a rollback.</summary>
    private const string Portal = "portal";

    /// <summary>How long a node may take to report a revision that it was given.</summary>
    private static readonly TimeSpan TakeTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long agents may take to be back after the portal itself was away.</summary>
    private static readonly TimeSpan ReturnTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    public string Kind => OperationKind.Apply;

    public async Task<Answer<ClusterOperation>> ApplyAsync(Actor actor, string cluster, ClusterTopology topology, string etag, string why, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(actor);
        if (await loader.FindAsync(cluster, etag, cancellationToken) is not { } there)
            return Answers.NoCluster<ClusterOperation>(cluster);
        var revision = there.Head.Revision.Number + 1; // the ETag sees to it
        var baseline = TrialBaseline.Of(there.Snapshots.Now, topology, revision) with { InForce = there.Head.LastInForce };
        var start = new OperationStart(there.Head.Id, Kind, Sentence.Text($"revision {revision}"), actor.Name, why)
        {
            Revision = revision,
            Nodes = TrialWaves.All(there.Snapshots.Now with { Topology = topology }).SelectMany(w => w),
            Context = StoredJson.Write(baseline),
            Insert = async row =>
            {
                var saved = await topologies.SaveAsync(new(actor, cluster, topology, etag, why) { Trial = row }, cancellationToken);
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
            var until = time.GetUtcNow() + ReturnTimeout;
            while (time.GetUtcNow() < until
                && Picture(run).Nodes.Any(n => baseline.Peers.ContainsKey(n.Name) && !(n.Connected && n.Report is not null)))
                await run.PauseAsync(LookEvery);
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
        run.Step(Sentence.Text($"revision {number}"), OperationState.Done, $"as revision {baseline.RollbackTarget()}");
    }

    /// <summary>Null: everybody has it and is well. Else what harm it did.</summary>
    private async Task<Sentence?> ReleaseAllAsync(OperationRun run, TrialBaseline baseline)
    {
        while (true)
        {
            run.Ending.ThrowIfCancellationRequested();
            if (live.Find(run.ClusterId)?.Head is not { } head || head.Revision.Number != baseline.Revision)
                throw new OperationFailedException($"A newer revision has replaced this one.");
            if (head.Trial is not { } trial)
                return null;
            // Whoever has it is looked at first, also after a restart of the portal: nobody knows then how they fared.
            if (trial.Released.Count > 0 && await WatchAsync(run, baseline, trial.Released) is { } harm)
                return harm;
            var next = await NextAsync(run, baseline, trial.Released);
            await ReleaseAsync(run, baseline, next.Count > 0 ? next : null);
        }
    }

    /// <summary>While the database is away the rollout pauses. The caller then watches the released nodes again.</summary>
    private async Task ReleaseAsync(OperationRun run, TrialBaseline baseline, IReadOnlyList<string>? nodes)
    {
        for (var isKnown = true; ; isKnown = false)
        {
            try
            {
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

    /// <summary>Whose turn it is; nobody: all have it. Who was there when it began and is away is waited for: else it would take the revision unwatched.</summary>
    private async Task<IReadOnlyList<string>> NextAsync(OperationRun run, TrialBaseline baseline, IReadOnlySet<string> released)
    {
        var until = time.GetUtcNow() + ReturnTimeout;
        while (true)
        {
            var picture = Picture(run);
            var next = TrialWaves.Next(picture, released);
            var away = picture.Nodes.Where(n => baseline.Peers.ContainsKey(n.Name) && !released.Contains(n.Name)).Select(n => n.Name).ToList();
            if (next.Count > 0 || away.Count == 0 || time.GetUtcNow() > until)
                return next;
            foreach (var node in away)
                run.Step(node, OperationState.Waiting, $"disconnected; gets the revision when it reconnects");
            await run.PauseAsync(LookEvery);
        }
    }

    /// <summary>Until all of them have it and have been well for the whole watch; answers the harm that lasted, or null.</summary>
    private async Task<Sentence?> WatchAsync(OperationRun run, TrialBaseline baseline, IReadOnlySet<string> released)
    {
        var started = time.GetUtcNow();
        var (wellSince, harmedSince) = ((DateTimeOffset?)null, (DateTimeOffset?)null);
        while (true)
        {
            var now = time.GetUtcNow();
            var picture = Picture(run);
            var without = TrialJudge.Without(baseline, picture, released);
            var harm = TrialJudge.Harm(baseline, picture, released, now);
            Tell(run, released, without, harm);
            harmedSince = harm is null ? null : harmedSince ?? now;
            wellSince = harm is null && without.Count == 0 ? wellSince ?? now : null;
            if (now - harmedSince >= baseline.Watch)
                return harm;
            if (without.Count > 0 && now - started >= TakeTimeout)
                return $"{string.Join(", ", without)} did not accept it within {TakeTimeout.TotalSeconds:0} s";
            if (wellSince is { } since && now - since >= baseline.Watch && TrialJudge.AllHeardSince(baseline, picture, released, since + baseline.Watch))
                break;
            await run.PauseAsync(LookEvery);
        }

        foreach (var node in released)
            run.Step(node, OperationState.Done);
        return null;
    }

    private static void Tell(OperationRun run, IReadOnlySet<string> released, IReadOnlyList<string> without, Sentence? harm)
    {
        foreach (var node in released.Where(n => harm is not null || run.Now.Steps.FirstOrDefault(s => s.Name == n)?.State != OperationState.Done))
            run.Step(node, OperationState.Running, harm
                ?? (without.Contains(node, StringComparer.Ordinal) ? (Sentence)$"applying the revision" : $"checking health"));
    }

    /// <summary>Commits what was before as a new revision, for everybody at once. As long as the database is away it is tried again.</summary>
    private async Task TakeBackAsync(OperationRun run, TrialBaseline baseline, Sentence harm)
    {
        run.Tell(o => o with { Error = Sentence.Text($"Rolled back: {harm}."), MayCancel = false });
        while (live.Find(run.ClusterId)?.Head is { } head && head.Revision.Number == baseline.Revision)
        {
            try
            {
                if (await revisions.FindAsync(run.ClusterId, baseline.RollbackTarget(), CancellationToken.None) is not { } before)
                    throw new OperationFailedException($"There is no revision {baseline.RollbackTarget()} to go back to.");
                var saved = await topologies.SaveAsync(
                    new(new Actor(Portal, Roles.Admin), head.Name, before.Topology, head.ETag,
                        Sentence.Text(
                        $"revision {baseline.Revision} rolled back: {harm}"))
                    { What = AuditAction.Rollback, EndsTrial = run.Now.Id, Restores = before.Info.Number },
                        CancellationToken.None);
                if (saved.Error is { } error)
                    throw new OperationFailedException(
                        $"Revision {baseline.Revision} caused a failure ({harm}) and could not be rolled back: {error.Message}");
                TellRolledBack(run, baseline, saved.Value!.Number);
                return;
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                await Task.Delay(TimeSpan.FromSeconds(1), time, CancellationToken.None);
            }
        }
    }

    private ClusterStatus Picture(OperationRun run) =>
        live.Find(run.ClusterId)?.Snapshots.Now ?? throw new OperationFailedException($"The cluster was deleted meanwhile.");
}
