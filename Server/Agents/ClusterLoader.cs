using ClusterPortal.Server.Data;
using ClusterPortal.Server.Data.Recovery;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>Brings stored clusters and enrolments into this replica's memory and on to the agents that are connected to it.</summary>
public sealed partial class ClusterLoader(
    RevisionStore revisions, RevisionRecovery recovery, AgentStore agentStore, AgentDirectory agents, AgentConnections connections,
    LiveClusters live, ILogger<ClusterLoader> log) : IDisposable
{
    /// <summary>Short, because the portal reads this much of every cluster before it listens.</summary>
    private static readonly RevisionDepth Recent = new(Revisions: 100, Characters: 4_000_000);

    private readonly SemaphoreSlim _readingAgents = new(1, 1);

    public void Dispose() => _readingAgents.Dispose();

    /// <summary>Takes agents' and clusters' newest state from the database and tells the agents connected here.</summary>
    public async Task ReadClustersAsync(Guid? only, CancellationToken cancellationToken)
    {
        // Taken before reading: all of it was committed by then, and a cluster that is created meanwhile stays.
        var clusters = only is not { } one ? live.All : live.Find(one) is { } cluster ? [cluster] : [];
        var known = clusters.Select(c => c.Head).ToDictionary(h => h.Id);
        var heads = await revisions.HeadsAsync(only, cancellationToken);
        foreach (var head in heads)
        {
            var newest = known.Remove(head.Id, out var held) ? await WithoutLossAsync(head, held, cancellationToken) : head;
            Take(newest, await revisions.FormerSecretsAsync(newest, after: held?.Revision.Number ?? 0, Recent, cancellationToken));
        }

        foreach (var gone in known.Keys)
            live.Remove(gone);
    }

    /// <summary>
    /// The cluster as whoever names this ETag has read it, or newer: another replica may have saved what this one has not heard of yet.
    /// </summary>
    public async Task<LiveCluster?> FindAsync(string cluster, string etag, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is { } known && known.Head.ETag != etag)
            await ReadClustersAsync(known.Head.Id, cancellationToken);
        return live.Find(cluster);
    }

    /// <summary>A head that was just changed, here or elsewhere: pages and agents get it unless they have it.</summary>
    public Task TakeAsync(ClusterHead head)
    {
        Take(head, skippedSecrets: []);
        return Task.CompletedTask;
    }

    /// <param name="only">Of this cluster; null: of all.</param>
    public async Task ReadAgentsAsync(Guid? only, CancellationToken cancellationToken)
    {
        await _readingAgents.WaitAsync(cancellationToken); // an older list never replaces a newer one
        try
        {
            foreach (var revoked in agents.Replace(await agentStore.AllAsync(only, cancellationToken), only))
                connections.Abort(revoked.Id);
            foreach (var id in only is { } one ? [one] : live.All.Select(c => c.Head.Id))
                live.Find(id)?.Enrolled(EnrolledIn(id));
        }
        finally
        {
            _readingAgents.Release();
        }
    }

    private void Take(ClusterHead head, IReadOnlyList<string> skippedSecrets)
    {
        if (live.Put(head, EnrolledIn(head.Id), skippedSecrets))
            connections.Push(head.Id, () => live.Find(head.Id)?.Head);
    }

    /// <summary>A promoted standby may lack what this replica has seen committed. That is written back.</summary>
    private async Task<ClusterHead> WithoutLossAsync(ClusterHead stored, ClusterHead held, CancellationToken cancellationToken)
    {
        var (revision, keys) = (held.Revision, held.Keys.Generation);
        var isWhole = stored.Version == held.Version
            ? (stored.Revision.Hash, stored.Keys.Generation) == (revision.Hash, keys)
            : stored.Version > held.Version && stored.Keys.Generation >= keys && stored.Continues(revision.Number, revision.Hash);
        if (isWhole)
            return stored;
        if (stored.Version <= held.Version)
            WentBack(log, held.Name, stored.Revision.Number, revision.Number);
        var holding = new Holding(Sentence.Text($"the portal's memory"), revision.Number, revision.Hash)
        {
            Revision = revision,
            Keys = held.Keys,
            OnTrialAt = held.Trial?.Released.ToList(),
            Version = held.Version,
        };
        return await recovery.ReconcileAsync(held.Id, holding, cancellationToken) ?? stored;
    }

    [LoggerMessage(LogLevel.Warning,
        "The database has lost writes: cluster {Cluster} is at revision {Stored} there and at {Held} here. Writing that back")]
    private static partial void WentBack(ILogger log, string cluster, long stored, long held);

    private HashSet<string> EnrolledIn(Guid cluster) =>
        agents.Of(cluster).Where(a => !a.IsProbe).Select(a => a.Node).ToHashSet(StringComparer.Ordinal);
}
