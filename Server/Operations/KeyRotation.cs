using System.Globalization;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Server.Operations;

/// <summary>
/// A new heartbeat key without a moment in which two nodes do not understand each other: everybody gets it, then everybody sends with it,
/// then the old ones are taken away. Who is away holds up only the last step: until then the old key is understood, and the new one waits for it
/// in the portal. Cancelled, the ring stays as it is, and works.
/// </summary>
public sealed class KeyRotation(RevisionStore revisions, OperationRunner runner, LiveClusters live,
    ClusterLoader loader) : IResumable
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);

    public string Kind => OperationKind.RotateKeys;

    public async Task<Answer<ClusterOperation>> StartAsync(Actor actor, LiveCluster cluster, string why, CancellationToken cancellationToken)
    {
        if (!actor.Has(Roles.Admin))
            return Answers.Not<ClusterOperation>(Codes.Forbidden, $"Only an admin may rotate keys.");
        if (cluster.Head.IsWatched)
            return Answers.Not<ClusterOperation>(Codes.Conflict, WatchedTopology.NotTakenOver);
        if (cluster.Head.Unknown.Count > 0)
            return new(null, UnknownRevisions.Refusal(cluster.Head.Unknown.Values));
        var held = cluster.Head.Keys.Keys.Select(k => k.Id).ToHashSet();
        var fresh = Enumerable.Range(1, byte.MaxValue).Select(i => (byte)i).First(i => !held.Contains(i));
        var start = new OperationStart(cluster.Head.Id, Kind, $"heartbeat key {fresh}", actor.Name, why)
        {
            Context = fresh.ToString(CultureInfo.InvariantCulture),
        };
        return await runner.StartAsync(start, ResumeAsync, cancellationToken);
    }

    /// <summary>Every step is what the ring should be, so one that was done already does nothing.</summary>
    public async Task ResumeAsync(OperationRun run)
    {
        var id = byte.Parse(run.Context!, CultureInfo.InvariantCulture);
        await StepAsync(run, $"all nodes receive the new key", ring => ring.Keys.Any(k => k.Id == id) ? null : ring with { Keys = [.. ring.Keys, ClusterKeys.NewKey(id)] }, ids => ids.Contains(id));
        await StepAsync(run, $"all nodes send with the new key", ring => ring.SendWith == id ? null : ring with { SendWith = id }, SendsWithIt);
        Sentence last = $"the old keys are removed";
        await WaitAsync(run, last, SendsWithIt, alsoForAway: true);
        await ChangeAsync(run, last, ring => ring.Keys.Count == 1 ? null : ring with { Keys = [.. ring.Keys.Where(k => k.Id == id)] });
        await WaitAsync(run, last, ids => ids is [var only] && only == id, alsoForAway: true);
        run.Phase(last, OperationState.Done);

        bool SendsWithIt(IReadOnlyList<int> ids) => ids is [var first, ..] && first == id;
    }

    private async Task StepAsync(OperationRun run, Sentence phase, Func<KeyRing, KeyRing?> change, Func<IReadOnlyList<int>, bool> has)
    {
        run.Phase(phase, OperationState.Running);
        await ChangeAsync(run, phase, change);
        await WaitAsync(run, phase, has, alsoForAway: false);
        run.Phase(phase, OperationState.Done);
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
            var without = nodes.Where(n => n.Enrolled && (n.Connected ? !has(n.Report?.KeyIds ?? []) : alsoForAway || !IsDown(nodes, n)))
                .Select(n => n.Name).ToList();
            if (without.Count == 0)
                return;
            run.Phase(phase, OperationState.Running, $"waits for {string.Join(", ", without)}");
            await run.PauseAsync(LookEvery);
        }
    }

    /// <summary>
    /// A node that has lost only the portal stays in the cluster and needs the key, so it counts as down only on its peers' reports.
    /// There are none just after the portal's start.
    /// </summary>
    private static bool IsDown(IEnumerable<NodeStatus> nodes, NodeStatus node) =>
        nodes.Where(n => n.Connected).Select(n => n.Report).OfType<NodeReport>().ToList() is [_, ..] reports
        && !reports.Exists(report => report.Peers.Any(p => p.Node == node.Name && p.Up));
}
