using System.Globalization;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>The portal as the host of one staged rollout. The revisions show its phase, so only its pins need a checkpoint.</summary>
internal sealed class PortalRollout(RolloutServices portal, OperationRun run, StagedBaseline baseline) : IRolloutHost
{
    /// <summary>The author of a rollback.</summary>
    public const string Author = "portal";

    private static readonly TimeSpan LongestWaitForTurn = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(10);

    private Sentence? _harm;
    private long? _rollback;

    public IReadOnlySet<string> Released { get; private set; } = new HashSet<string>(StringComparer.Ordinal);

    private LiveCluster Cluster =>
        portal.Live.Find(run.ClusterId) ?? throw new OperationFailedException($"The cluster was deleted meanwhile.");

    public async Task<RevisionStanding> StandingAsync()
    {
        var head = Cluster.Head;
        if (_rollback is null && head.Revision.Number == baseline.Revision)
        {
            Released = head.Trial?.Released ?? Released;
            return head.Trial is null ? new RevisionStanding.InForce() : new RevisionStanding.Newest();
        }

        _rollback ??= (await FindRollbackAsync())?.Number;
        return _rollback is { } number ? new RevisionStanding.Undone(number) : new RevisionStanding.Replaced(head.Revision.Number);
    }

    /// <summary>The revision with which a portal has undone this one, if there is one. A recovery has the same author.</summary>
    public async Task<RevisionInfo?> FindRollbackAsync()
    {
        var next = await portal.Revisions.FindAsync(run.ClusterId, baseline.Revision + 1, CancellationToken.None);
        var before = await portal.Revisions.FindAsync(run.ClusterId, baseline.InForce, CancellationToken.None);
        if (next is not { Info.By: Author } found || before is not { Topology: var previous })
            return null;
        var restored = SecretMark.AddTo(previous, SecretMark.In(found.Topology));
        return TopologyDiff.Compute(restored, found.Topology).Count == 0 ? found.Info : null;
    }

    public ClusterView Look() => ClusterView.Of(Cluster.Current(), portal.Time.GetUtcNow()).WithoutWatch;

    public async Task<RolloutStep> CarryOutAsync(RolloutStep step)
    {
        if (step is RolloutStep.Release { Nodes: null } && await TestNewServersAsync() is { } harm)
            step = new RolloutStep.RollBack(harm);
        Tell(Released, step);
        _harm = (step as RolloutStep.RollBack)?.Harm;
        if (step is RolloutStep.Release release)
            await ReleaseAsync(release.Nodes);
        return step;
    }

    public async Task<CommandResult> UndoAsync()
    {
        var harm = _harm ?? $"cancelled by {run.CancelledBy}";
        var said = harm.ToString().EndsWith('.') ? (Sentence)$"Rolled back: {harm}" : $"Rolled back: {harm}.";
        run.Tell(operation => operation with { Error = Sentence.Text(said), MayCancel = false });

        var head = Cluster.Head;
        if (head.Revision.Number != baseline.Revision)
            return new CommandResult(Ok: true); // the next standing tells what has replaced it
        var before = await portal.Revisions.FindAsync(run.ClusterId, baseline.InForce, CancellationToken.None)
            ?? throw new OperationFailedException($"There is no revision {baseline.InForce} to go back to.");
        var why = Sentence.Text($"revision {baseline.Revision} rolled back: {harm}");
        var edit = new TopologyEdit(new Actor(Author, Roles.Admin), head.Name, before.Topology, head.ETag, why)
        {
            What = AuditAction.Rollback,
            EndsTrial = run.Now.Id,
            Restores = before.Info.Number,
        };
        var saved = await portal.Topologies.SaveAsync(edit, CancellationToken.None);
        var rollback = saved.Value ?? await FindRollbackAsync(); // the answer to an earlier commit may have been lost
        _rollback = rollback?.Number ?? throw new OperationFailedException(
            $"Revision {baseline.Revision} caused a failure ({harm}) and could not be rolled back: {saved.Error!.Message}");
        return new CommandResult(Ok: true);
    }

    public async Task AnnounceUndoAsync(RolloutProgress progress)
    {
        TellRolledBack(progress.Rollback);
        if (_harm is not null)
            await AnnounceAsync(_harm);
    }

    /// <summary>The portal that committed the rollback may have died before it told anybody.</summary>
    public async Task AnnounceIfMissedAsync(RevisionInfo rollback)
    {
        var stored = await portal.History.PageAsync(
            run.ClusterId, Cluster.Head.Name, new(Kind: EventKind.RevisionRolledBack), CancellationToken.None);
        if (!RollbackTarget.Warnings(baseline.Revision, stored.Events).Any())
            await AnnounceAsync(Sentence.Reported(rollback.Why));
    }

    public async Task<CommandResult> SendAsync(AgentCommand command)
    {
        var node = command.Verb == OperationKind.Cleanup ? command.Target : ActionPlanner.CoordinatorOf(Look());
        if (node is null)
            return new CommandResult(Ok: false);
        var answer = await portal.Agents.AskAsync(run.ClusterId, node, command, LongestAnswer, CancellationToken.None);
        return new CommandResult(answer.Ok);
    }

    public async Task StoreAsync(RolloutProgress progress)
    {
        if (progress is not { Phase: RolloutPhase.MovingBack, Pinned.Count: > 0 })
            return;
        try
        {
            await run.CheckpointAsync(StoredJson.Write(baseline with { Pinned = progress.Pinned }));
        }
        catch (OperationCanceledException) when (run.CancelledBy is not null)
        {
            // A cancellation does not interrupt the move back, because a pin would stay behind. A portal's stop does.
        }
    }

    public void TellRolledBack(long number)
    {
        foreach (var step in run.Now.Steps.Where(s => s.State == OperationState.Running))
            run.Step(step.Name, OperationState.RolledBack);
        run.Phase($"revision {number}", OperationState.Done, $"as revision {baseline.InForce}");
    }

    private async Task AnnounceAsync(Sentence harm)
    {
        if (run.CancelledBy is not null)
            return;
        portal.Events.Say(run.ClusterId, EventKind.RevisionRolledBack, EventSeverity.Warning,
            ("revision", baseline.Revision.ToString(CultureInfo.InvariantCulture)), ("reason", Sentence.Text(harm)));
        await portal.Alert.SendAsync(run.ClusterId, run.Now, Sentence.Text(harm));
    }

    /// <summary>While the database is away the rollout pauses. The caller then watches the released nodes again.</summary>
    private async Task ReleaseAsync(IReadOnlyList<string>? nodes)
    {
        for (var isKnown = true; ; isKnown = false)
        {
            try
            {
                // A request that is being admitted, such as the cancellation, was planned from the nodes that have the revision now.
                await using var turn = await portal.Turns.TakeAsync(run.ClusterId, LongestWaitForTurn, run.Ending);
                if (await portal.Operations.FindAsync(run.ClusterId, run.Now.Id, run.Ending) is { CancelledBy: { } by })
                    run.Cancel(by);
                run.Ending.ThrowIfCancellationRequested();
                if (!isKnown)
                    await portal.Loader.ReadClustersAsync(run.ClusterId, run.Ending); // the failed commit may have been stored
                else
                    await portal.Loader.TakeAsync(
                        await portal.Revisions.ReleaseAsync(run.ClusterId, baseline.Revision, run.Now.Id, nodes, run.Ending)
                        ?? throw new OperationFailedException($"Another portal has taken over the rollout."));
                return;
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                await run.PauseAsync(TimeSpan.FromSeconds(1));
            }
        }
    }

    private void Tell(IReadOnlySet<string> released, RolloutStep step)
    {
        var finding = (step as RolloutStep.Watch)?.Finding?.Text ?? (step as RolloutStep.RollBack)?.Harm;
        foreach (var node in released.Where(n => finding is not null || StateOf(n) != OperationState.Done))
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

    private async Task<Sentence?> TestNewServersAsync()
    {
        var failures = await new NewServerReview(new HubChannel(Cluster, portal.Agents), Look())
            .FailuresAsync(baseline.NewServers, run.Ending);
        run.Find(failures.Where(failure => !failure.IsHarm).Select(failure => failure.Text));
        return failures.FirstOrDefault(failure => failure.IsHarm).Text;
    }
}
