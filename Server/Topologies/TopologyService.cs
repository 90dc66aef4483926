using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Secrets = ClusterPortal.Shared.Topology.Secrets;

namespace ClusterPortal.Server.Topologies;

/// <summary>A change of the whole document.</summary>
/// <param name="ETag">Of what it was made from.</param>
public sealed record TopologyEdit(Actor By, string Cluster, ClusterTopology Topology, string ETag, string Why)
{
    /// <value>As the audit log calls it.</value>
    public string What { get; init; } = AuditAction.ChangeTopology;

    /// <value>See <see cref="Commit.Trial"/>.</value>
    public OperationRow? Trial { get; init; }

    /// <value>See <see cref="Commit.EndsTrial"/>.</value>
    public Guid? EndsTrial { get; init; }

    /// <value>The topology is that of this stored revision. It has no masks, and keeps what was marked as secret since.</value>
    public long? Restores { get; init; }

    /// <value>The topology replaces the stored one as a whole, so it is checked like that of a new cluster.</value>
    public bool IsImported { get; init; }

    /// <value>The stamp of the export that the document began as, if somebody has edited it since.</value>
    public ExportStamp? EditedExport { get; init; }
}

internal sealed record PreparedEdit(LiveCluster Cluster, ClusterTopology Topology)
{
    public IReadOnlyList<ValidationProblem> Warnings { get; init; } = [];
}

/// <summary>Reads and changes what is declared. A change is validated as a whole and is a new revision, or it is nothing.</summary>
public sealed class TopologyService(RevisionStore store, LiveClusters live, ClusterLoader loader, TimeProvider time)
{
    public const int MaxWhy = 500;

    public TopologyDocument? Document(string cluster) =>
        live.Find(cluster)?.Head is { } head ? new(CanonicalJson.WriteIndented(Secrets.Hide(head.Topology)), head.ETag, head.Revision.Number) : null;

    public async Task<Answer<ClusterInfo>> CreateAsync(Actor actor, ClusterTopology topology, string why, CancellationToken cancellationToken)
    {
        var problems = CreationProblems(topology);
        if (HasErrors(problems))
            return Answers.Invalid<ClusterInfo>(problems);
        return await store.CreateAsync(new(topology.Name, topology, null, actor.Name, Bounded(why), AuditAction.CreateCluster), cancellationToken) switch
        {
            CommitResult.Committed c => Answers.Ok((await TakeAsync(c.Head)).Info),
            CommitResult.NameTaken => Answers.Not<ClusterInfo>(Codes.Conflict, $"A cluster named \"{topology.Name}\" already exists.", [ValidationProblem.Of("/name", "name-taken", $"A cluster named \"{topology.Name}\" already exists. Choose another name.")]),
            var other => throw new InvalidOperationException(other.ToString()),
        };
    }

    /// <summary>What <see cref="CreateAsync"/> would add, and which rules are broken.</summary>
    public async Task<TopologyPlan> PlanCreationAsync(Actor actor, ClusterTopology topology, CancellationToken cancellationToken)
    {
        var problems = CreationProblems(topology);
        if (!HasErrors(problems))
            problems.InsertRange(0, await DuplicatesAsync(actor, topology, cancellationToken));
        return new(ProblemLimits.First(problems), TopologyDiff.Compute(before: null, topology));
    }

    /// <summary>Warnings about the existing and deleted clusters that a new one repeats.</summary>
    internal async Task<IReadOnlyList<ValidationProblem>> DuplicatesAsync(
        Actor actor, ClusterTopology topology, CancellationToken cancellationToken)
    {
        if (actor.Rights.Everywhere == Rights.NoRole) // the warnings tell of other clusters
            return [];
        var warnings = Duplicates.Among(topology, live.All.Select(other => other.Head.Topology).Where(t => t.Name != topology.Name));
        return live.Find(topology.Name) is null && await store.NodeOfDeletedAsync(topology.Name, cancellationToken) is { } node
            ? [Duplicates.OfDeleted(topology.Name, node), .. warnings]
            : [.. warnings];
    }

    /// <summary>What would change, and which rules are broken. Changes nothing.</summary>
    public Answer<TopologyPlan> Plan(string cluster, ClusterTopology topology)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<TopologyPlan>(cluster);
        var (meant, missing) = StoredValues.Restore(topology, head.Topology);
        var returned = AppliedFile.Returned(meant, head.Topology);
        var broken = TopologyRules.CheckChange(meant, head.Topology);
        var problems = ProblemLimits.First([.. NameProblems(cluster, meant), .. missing, .. returned, .. broken]);
        return Answers.Ok(new TopologyPlan(problems, TopologyDiff.Compute(head.Topology, meant)));
    }

    /// <summary>The cluster and the topology that the edit would commit, with its secrets; or why it is stale or invalid.</summary>
    internal async Task<Answer<PreparedEdit>> PrepareAsync(TopologyEdit edit, CancellationToken cancellationToken)
    {
        if (await loader.FindAsync(edit.Cluster, edit.ETag, cancellationToken) is not { } there)
            return Answers.NoCluster<PreparedEdit>(edit.Cluster);
        if (there.Head.ETag != edit.ETag) // before its rules: it was made from another document
            return new(null, (await StaleAsync(there.Head, edit.ETag, cancellationToken)).Error);
        var (meant, missing) = edit.Restores is { } number
            ? (SecretMark.AddTo(edit.Topology, there.Head.MarksSince(number)), [])
            : StoredValues.Restore(edit.Topology, there.Head.Topology);
        var stored = edit.Restores is null && edit.EndsTrial is null ? there.Head.Topology : meant;
        var broken = TopologyRules.CheckChange(meant, edit.IsImported ? null : stored);
        List<ValidationProblem> problems = [.. NameProblems(edit.Cluster, meant), .. missing, .. broken];
        return HasErrors(problems) ? Answers.Invalid<PreparedEdit>(problems) : Answers.Ok(new PreparedEdit(there, meant));
    }

    /// <summary>Why a valid topology could not be saved now; null: it could.</summary>
    internal async Task<PortalError?> RefusalAsync(LiveCluster cluster, ClusterTopology topology, CancellationToken cancellationToken)
    {
        var head = cluster.Head;
        if (head.Unknown.Count > 0)
            return UnknownRevisions.Refusal(head.Unknown.Values);
        return head.Trial is not null && cluster.Snapshots.Now.Operations.Any(o => o is { Kind: OperationKind.Apply, EndedAt: null })
            ? OnTrial(head.Revision.Number)
            : (await GuardAsync(cluster, topology, cancellationToken))(head);
    }

    /// <summary>Commits a new revision when the edit was made from the newest one.</summary>
    public async Task<Answer<RevisionInfo>> SaveAsync(TopologyEdit edit, CancellationToken cancellationToken)
    {
        var (cluster, prepared) = (edit.Cluster, await PrepareAsync(edit, cancellationToken));
        if (prepared.Error is { } error)
            return new(null, error);
        var (there, meant) = prepared.Value!;
        var commit = new Commit(cluster, meant, edit.ETag, edit.By.Name, Bounded(edit.Why), edit.What)
        {
            Trial = edit.Trial,
            EndsTrial = edit.EndsTrial,
            // What a trial takes back was in force a moment ago: the voters are the same two generations.
            Refusal = edit.EndsTrial is not null ? static _ => null : await GuardAsync(there, meant, cancellationToken),
        };
        switch (await store.CommitAsync(commit, cancellationToken))
        {
            case CommitResult.Refused r:
                return new(null, r.Error);
            case CommitResult.OnTrial t:
                return new(null, OnTrial(t.Number));
            case CommitResult.Committed c:
                await TakeAsync(c.Head);
                return Answers.Ok(c.Info);
            case CommitResult.Unchanged u:
                return Answers.Ok(u.Info);
            case CommitResult.Stale s:
                return await StaleAsync(s.Head, edit.ETag, cancellationToken);
            default:
                return Answers.NoCluster<RevisionInfo>(cluster);
        }
    }

    /// <summary>The edit that makes an older revision's topology the newest revision.</summary>
    internal async Task<Answer<TopologyEdit>> RollbackEditAsync(
        Actor actor, string cluster, long number, string? etag, string? why, CancellationToken cancellationToken)
    {
        var found = await RollbackTargetAsync(cluster, number, cancellationToken);
        return found.As(target => new TopologyEdit(actor, cluster, target.Topology, etag ?? target.Cluster.Head.ETag,
            string.IsNullOrWhiteSpace(why) ? Sentence.Text($"back to revision {number}") : why)
        { What = AuditAction.Rollback, Restores = number });
    }

    /// <summary>The topology that a rollback to this revision would commit.</summary>
    internal async Task<Answer<PreparedEdit>> RollbackTargetAsync(string cluster, long number, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { Head: var head } there)
            return Answers.NoCluster<PreparedEdit>(cluster);
        if (await store.FindAsync(head.Id, number, cancellationToken) is not { } old)
            return Answers.Not<PreparedEdit>(Codes.NotFound, $"Cluster \"{cluster}\" has no revision {number}.");
        var previous = await store.FindAsync(head.Id, head.Revision.Number - 1, cancellationToken) ?? old;
        var target = SecretMark.AddTo(old.Topology, head.MarksSince(number));
        var meant = RollbackTarget.Of(target, head.Topology, previous.Topology);
        return Answers.Ok(new PreparedEdit(there, meant) { Warnings = [.. RollbackTarget.WorkWarnings(target, meant, head.Topology)] });
    }

    public async Task<Answer<bool>> DeleteAsync(Actor actor, string cluster, string etag, bool force, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<bool>(cluster);
        var held = ClusterJudge.Summary(there.Snapshots.Now, time.GetUtcNow()).Addresses.Where(a => a.Node is not null).Select(a => $"{a.Address} on {a.Node}").ToList();
        if (held.Count > 0 && !force)
            return Answers.Not<bool>(Codes.Conflict, $"The cluster still serves {string.Join(", ", held)}. Its agents would keep running their last revision without the portal. Use force=true to proceed anyway.");
        if (!await store.DeleteAsync(cluster, etag, actor.Name, cancellationToken))
            return Answers.Not<bool>(Codes.PreconditionFailed, $"Someone else changed it first: cluster \"{cluster}\" no longer matches ETag {etag}.");
        await loader.ReadAgentsAsync(there.Head.Id, cancellationToken);
        live.Remove(there.Head.Id);
        return Answers.Ok(true);
    }

    public async Task<IReadOnlyList<RevisionInfo>?> RevisionsAsync(string cluster, long? before, int limit, CancellationToken cancellationToken) =>
        live.Find(cluster)?.Head is { } head ? await store.ListAsync(head.Id, before, limit, cancellationToken) : null;

    /// <summary>A revision, its secrets hidden.</summary>
    public async Task<(RevisionInfo Info, ClusterTopology Topology)?> RevisionAsync(string cluster, long number, CancellationToken cancellationToken) =>
        live.Find(cluster)?.Head is { } head && await store.FindAsync(head.Id, number, cancellationToken) is { } found
            ? (found.Info, head.Hide(found.Topology, number))
            : null;

    public async Task<Answer<IReadOnlyList<TopologyChange>>> DiffAsync(string cluster, long? from,
        long to, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<IReadOnlyList<TopologyChange>>(cluster);
        from ??= await store.NeighbourAsync(head.Id, to, later: false, cancellationToken) ?? to;
        if (await store.FindAsync(head.Id, to, cancellationToken) is not { } after)
            return Answers.Not<IReadOnlyList<TopologyChange>>(Codes.NotFound, $"Cluster \"{cluster}\" has no revision {to}.");
        if (await store.FindAsync(head.Id, from.Value, cancellationToken) is not { } before)
            return Answers.Not<IReadOnlyList<TopologyChange>>(Codes.NotFound, $"Cluster \"{cluster}\" has no revision {from}.");
        return Answers.Ok(TopologyDiff.Compute(before.Topology, after.Topology, head.MarksSince(Math.Min(from.Value, to))));
    }

    /// <summary>The checks that depend on what the nodes run. The commit repeats them while it holds the cluster's lock.</summary>
    private async Task<Func<ClusterHead, PortalError?>> GuardAsync(
        LiveCluster cluster, ClusterTopology topology, CancellationToken cancellationToken)
    {
        var previous = VoterSet.Differs(cluster.Head.Topology, topology)
            ? await store.PredecessorAsync(cluster.Head.Id, cluster.Head.VotersSince, cancellationToken)
            : null;
        return head => Voters.Refusal(head, topology, cluster.Snapshots.Now, previous)
            ?? ChangeGuards.Refusal(head.Topology, topology, cluster.Snapshots.Now);
    }

    private static PortalError OnTrial(long number) =>
        PortalError.Of(Codes.Conflict, $"Revision {number} is being rolled out. Wait until the rollout has finished, or cancel it.");

    private async Task<Answer<RevisionInfo>> StaleAsync(ClusterHead head, string etag, CancellationToken cancellationToken) =>
        new(null, PortalError.Of(Codes.PreconditionFailed, $"Someone else has changed the topology: the newest revision is {head.Revision.Number}, with ETag {head.ETag}. Reload it and repeat your change.", theirs: await SinceAsync(head, etag, cancellationToken)));

    /// <summary>What was changed after the revision that an ETag names; null when it names none of this cluster's.</summary>
    private async Task<IReadOnlyList<TopologyChange>?> SinceAsync(ClusterHead head, string etag, CancellationToken cancellationToken) =>
        TopologyETag.TryParse(etag, out var number) && await store.FindAsync(head.Id, number, cancellationToken) is { } read && TopologyETag.Of(number, read.Info.Hash) == etag
            ? TopologyDiff.Compute(read.Topology, head.Topology, head.MarksSince(number))
            : null;

    private static List<ValidationProblem> CreationProblems(ClusterTopology topology) =>
        [.. StoredValues.Restore(topology, current: null).Problems, .. TopologyRules.CheckChange(topology, stored: null)];

    private static bool HasErrors(IEnumerable<ValidationProblem> problems) => problems.Any(p => p.Severity == "error");

    private static IEnumerable<ValidationProblem> NameProblems(string cluster, ClusterTopology topology)
    {
        if (topology.Name != cluster)
            yield return new("/name", "name-fixed", $"The cluster \"{cluster}\" cannot be renamed, but the document names it \"{topology.Name}\".");
    }

    private static string Bounded(string why) => TextLimit.Cut(why, MaxWhy);

    /// <summary>This replica knows at once, and tells its agents without waiting for the notification.</summary>
    private async Task<ClusterHead> TakeAsync(ClusterHead head)
    {
        await loader.TakeAsync(head);
        return head;
    }
}
