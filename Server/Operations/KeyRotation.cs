using System.Globalization;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>
/// A new heartbeat key without a moment in which two nodes do not understand each other: everybody gets it, then everybody sends with it,
/// then the old ones are taken away. Who is away holds up only the last step: until then the old key is understood, and the new one waits for it
/// in the portal. Cancelled, the ring stays as it is, and works.
/// </summary>
public sealed class KeyRotation(RevisionStore revisions, OperationRunner runner, LiveClusters live,
    ClusterLoader loader, TimeProvider time) : IResumable
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);

    public string Kind => OperationKind.RotateKeys;

    public async Task<Answer<ClusterOperation>> StartAsync(Actor actor, LiveCluster cluster, string why, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(actor);
        ArgumentNullException.ThrowIfNull(cluster);
        if (!actor.Has(Roles.Admin))
            return Answers.Not<ClusterOperation>(Codes.Forbidden, $"Only an admin may rotate keys.");
        if (cluster.Snapshots.Now.Operations.Any(o => o.Kind == Kind && o.State == OperationState.Running))
            return Answers.Not<ClusterOperation>(Codes.Conflict, $"A key rotation is already in progress.");
        if (cluster.Head.Unknown.Count > 0)
            return new(null, RevisionStore.Refusal(cluster.Head.Unknown.Values));
        var held = cluster.Head.Keys.Keys.Select(k => k.Id).ToHashSet();
        var fresh = Enumerable.Range(1, byte.MaxValue).Select(i => (byte)i).First(i => !held.Contains(i));
        var operation = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = Kind,
            Subject = Sentence.Text($"heartbeat key {fresh}"),
            By = actor.Name,
            Why = KeyedText.OrVerbatim(why),
            StartedAt = time.GetUtcNow(),
            State = OperationState.Running,
            MayCancel = true,
        };
        var context = fresh.ToString(CultureInfo.InvariantCulture);
        return Answers.Ok(await runner.StartAsync(cluster.Head.Id, operation, ResumeAsync, context, cancellationToken));
    }

    /// <summary>Every step is what the ring should be, so one that was done already does nothing.</summary>
    public async Task ResumeAsync(OperationRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        var id = byte.Parse(run.Context!, CultureInfo.InvariantCulture);
        await StepAsync(run, $"all nodes receive the new key", ring => ring.Keys.Any(k => k.Id == id) ? null : ring with { Keys = [.. ring.Keys, ClusterKeys.NewKey(id)] }, ids => ids.Contains(id));
        await StepAsync(run, $"all nodes send with the new key", ring => ring.SendWith == id ? null : ring with { SendWith = id }, SendsWithIt);
        Sentence last = $"the old keys are removed";
        await WaitAsync(run, last, SendsWithIt, alsoForAway: true);
        await ChangeAsync(run, last, ring => ring.Keys.Count == 1 ? null : ring with { Keys = [.. ring.Keys.Where(k => k.Id == id)] });
        await WaitAsync(run, last, ids => ids is [var only] && only == id, alsoForAway: true);
        run.Step(Sentence.Text(last), OperationState.Done);

        bool SendsWithIt(IReadOnlyList<int> ids) => ids is [var first, ..] && first == id;
    }

    private async Task StepAsync(OperationRun run, Sentence phase, Func<KeyRing, KeyRing?> change, Func<IReadOnlyList<int>, bool> has)
    {
        run.Step(Sentence.Text(phase), OperationState.Running);
        await ChangeAsync(run, phase, change);
        await WaitAsync(run, phase, has, alsoForAway: false);
        run.Step(Sentence.Text(phase), OperationState.Done);
    }

    private async Task ChangeAsync(OperationRun run, Sentence phase, Func<KeyRing, KeyRing?> change)
    {
        if (await revisions.ChangeKeysAsync(run.ClusterId, run.Now.By, change, phase, run.Ending) is { } head)
            await loader.TakeAsync(head);
    }

    private async Task WaitAsync(OperationRun run, Sentence phase, Func<IReadOnlyList<int>, bool> has, bool alsoForAway)
    {
        while (true)
        {
            var nodes = live.Find(run.ClusterId)?.Snapshots.Now.Nodes ?? throw new OperationFailedException($"The cluster was deleted meanwhile.");
            var without = nodes.Where(n => n.Enrolled && (n.Connected ? !has(n.Report?.KeyIds ?? []) : alsoForAway || IsHeard(nodes, n.Name))).Select(n => n.Name).ToList();
            if (without.Count == 0)
                return;
            run.Step(Sentence.Text(phase), OperationState.Running, $"waits for {string.Join(", ", without)}");
            await run.PauseAsync(LookEvery);
        }
    }

    /// <summary>Cut off from the portal alone, a node goes on in the cluster, and would not understand the others any more.</summary>
    private static bool IsHeard(IEnumerable<NodeStatus> nodes, string name) =>
        nodes.Any(n => n.Connected && n.Report?.Peers.Any(p => p.Node == name && p.Up) == true);
}
