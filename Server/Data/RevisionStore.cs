using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>What came of writing a revision.</summary>
public abstract record CommitResult
{
    public sealed record Committed(ClusterHead Head, RevisionInfo Info) : CommitResult;

    /// <summary>The document is already what is there.</summary>
    public sealed record Unchanged(ClusterHead Head, RevisionInfo Info) : CommitResult;

    /// <summary>Someone else was first: what is there now.</summary>
    public sealed record Stale(ClusterHead Head) : CommitResult;

    /// <summary>The newest revision is on trial: nothing is built on it until that has ended.</summary>
    public sealed record OnTrial(long Number) : CommitResult;

    /// <summary>See <see cref="Commit.Refusal"/>.</summary>
    public sealed record Refused(PortalError Error) : CommitResult;

    public sealed record NameTaken : CommitResult;

    public sealed record NotFound : CommitResult;
}

/// <param name="ETag">Null when the cluster is new.</param>
public sealed record Commit(string Cluster, ClusterTopology Topology, string? ETag, string By, string Why, string What)
{
    /// <value>Asked about the revision that it follows, when nobody else can come between any more.</value>
    public Func<ClusterHead, PortalError?> Refusal { get; init; } = static _ => null;

    /// <value>Agents get the revision one after the other, as this operation says; null: all at once.</value>
    public OperationRow? Trial { get; init; }

    /// <value>The operation whose revision on trial it takes the place of; only while this replica is at it.</value>
    public Guid? EndsTrial { get; init; }
}

/// <summary>Clusters and their revisions. A revision, its audit entry and its notification are one transaction.</summary>
public sealed partial class RevisionStore(
    IDbContextFactory<PortalDb> databases, ClusterRecords records, ClusterKeys keys, AuditLog audit, Replica replica, TimeProvider time)
{
    /// <summary>Reads no document, so it is cheap enough for every request. Null: there is no such cluster.</summary>
    internal async Task<(Guid Id, long Version)?> VersionAsync(string cluster, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var stored = await db.Clusters.Where(c => c.Name == cluster && c.DeletedAt == null).Select(c => new { c.Id, c.Version })
            .FirstOrDefaultAsync(cancellationToken);
        return stored is null ? null : (stored.Id, stored.Version);
    }

    /// <summary>Revision 1 of a new cluster.</summary>
    public async Task<CommitResult> CreateAsync(Commit commit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var row = NewCluster(commit.Topology.Name);
        db.Clusters.Add(row);
        try
        {
            await db.SaveChangesAsync(cancellationToken);
        }
        catch (DbUpdateException e) when (e.InnerException is PostgresException { SqlState: PostgresErrorCodes.UniqueViolation })
        {
            return new CommitResult.NameTaken();
        }

        var result = await AppendAsync(db, row, previous: null, commit, CanonicalJson.Write(commit.Topology), cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return result;
    }

    /// <summary>The next revision. Writers wait for each other on the cluster's row; the second finds its ETag stale.</summary>
    public async Task<CommitResult> CommitAsync(Commit commit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var row = await db.Clusters.FromSql($"SELECT * FROM clusters WHERE name = {commit.Cluster} AND deleted_at IS NULL FOR UPDATE").SingleOrDefaultAsync(cancellationToken);
        if (row is null)
            return new CommitResult.NotFound();
        var head = await ClusterRecords.HeadRowAsync(db, row, cancellationToken);
        if (TopologyETag.Of(head.Number, head.Hash) != commit.ETag)
            return new CommitResult.Stale(records.Head(row, head));
        if (UnknownRevisions.Of(row) is { Count: > 0 } unknown)
            return new CommitResult.Refused(UnknownRevisions.Refusal(unknown.Values));
        if (row.TrialBase is not null && !(commit.EndsTrial is { } trial
            ? await IsOursAsync(db, trial, cancellationToken)
            : await ClusterRecords.IsLeftAsync(db, row.Id, cancellationToken)))
            return new CommitResult.OnTrial(head.Number);
        var document = CanonicalJson.Write(commit.Topology);
        // Taking back a trial keeps its marks. If they were all that it changed, it still has to end.
        if (commit.EndsTrial is null && document == records.Documents.OfNewest(head).Text)
            return new CommitResult.Unchanged(records.Head(row, head), Info(head));
        if (commit.Refusal(records.Head(row, head)) is { } refusal)
            return new CommitResult.Refused(refusal);
        var result = await AppendAsync(db, row, head, commit, document, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return result;
    }

    /// <summary>A node that had an agent when a cluster of this name was deleted; null: none.</summary>
    public async Task<string?> NodeOfDeletedAsync(string cluster, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Agents.Where(a => a.Kind == AgentKinds.Agent && a.RevokedAt != null
                && db.Clusters.Any(c => c.Id == a.ClusterId && c.Name == cluster && c.DeletedAt == a.RevokedAt))
            .OrderByDescending(a => a.RevokedAt).ThenBy(a => a.Node).Select(a => a.Node).FirstOrDefaultAsync(cancellationToken);
    }

    /// <summary>Ends a cluster and revokes its agents; its history stays. False: there is none, or another has changed it.</summary>
    public async Task<bool> DeleteAsync(string cluster, string etag, string by, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var row = await db.Clusters.FromSql($"SELECT * FROM clusters WHERE name = {cluster} AND deleted_at IS NULL FOR UPDATE").SingleOrDefaultAsync(cancellationToken);
        if (row is null)
            return false;
        var head = await ClusterRecords.HeadRowAsync(db, row, cancellationToken);
        if (TopologyETag.Of(head.Number, head.Hash) != etag)
            return false;
        row.DeletedAt = time.GetUtcNow();
        await db.Agents.Where(a => a.ClusterId == row.Id && a.RevokedAt == null)
            .ExecuteUpdateAsync(a => a.SetProperty(x => x.RevokedAt, row.DeletedAt), cancellationToken);
        await audit.AppendAsync(db, by, AuditAction.DeleteCluster, cluster, $"", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Cluster, row.Id, cancellationToken);
        await db.NotifyAsync(Notifications.Agents, row.Id, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        records.Documents.Forget(row.Id);
        return true;
    }

    /// <summary>Every cluster that is not deleted, or the one with that id.</summary>
    public async Task<IReadOnlyList<ClusterHead>> HeadsAsync(Guid? only, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await db.Clusters.AsNoTracking().Where(c => c.DeletedAt == null && (only == null || c.Id == only))
            .Join(db.Revisions, c => new { c.Id, Number = c.Head }, r => new { Id = r.ClusterId, r.Number }, (c, r) => new { c, r })
            .ToListAsync(cancellationToken);
        if (only is { } id && rows.Count == 0)
            records.Documents.Forget(id);
        var heads = new List<ClusterHead>(rows.Count);
        foreach (var x in rows)
            heads.Add(await records.WithTrialAsync(db, x.c, x.r, cancellationToken));
        return heads;
    }

    public async Task<IReadOnlyList<RevisionInfo>> ListAsync(Guid clusterId, long? before, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Revisions.Where(r => r.ClusterId == clusterId && (before == null || r.Number < before))
            .OrderByDescending(r => r.Number).Take(limit)
            .Select(r => new RevisionInfo(r.Number, r.At, r.By, Why(r.Why, r.KeyedWhy), r.Hash, r.Changes)).ToListAsync(cancellationToken);
    }

    /// <summary>Oldest first.</summary>
    public async Task<IReadOnlyList<RevisionInfo>> MadeInAsync(
        Guid clusterId, TimeRange range, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Revisions.Where(r => r.ClusterId == clusterId && r.At >= range.From && r.At <= range.To)
            .OrderBy(r => r.Number).Take(limit)
            .Select(r => new RevisionInfo(r.Number, r.At, r.By, Why(r.Why, r.KeyedWhy), r.Hash, r.Changes)).ToListAsync(cancellationToken);
    }

    public async Task<(RevisionInfo Info, ClusterTopology Topology)?> FindAsync(Guid clusterId, long number, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Revisions.AsNoTracking().SingleOrDefaultAsync(r => r.ClusterId == clusterId && r.Number == number, cancellationToken) is { } row
            ? (Info(row), records.Documents.Of(row).Topology)
            : null;
    }

    /// <summary>The topology of the revision that this one follows; null if that is not stored.</summary>
    public async Task<ClusterTopology?> PredecessorAsync(Guid clusterId, long number, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var pair = await db.Revisions.AsNoTracking().Where(r => r.ClusterId == clusterId && (r.Number == number || r.Number == number - 1))
            .OrderBy(r => r.Number).ToListAsync(cancellationToken);
        return pair is [var previous, var next] && next.PreviousHash == previous.Hash ? records.Documents.Of(previous).Topology : null;
    }

    /// <summary>The nearest stored revision after or before this number: a recovery leaves gaps. Null if there is none.</summary>
    public async Task<long?> NeighbourAsync(Guid clusterId, long number, bool later, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var numbers = db.Revisions.Where(r => r.ClusterId == clusterId).Select(r => (long?)r.Number);
        return later
            ? await numbers.Where(n => n > number).MinAsync(cancellationToken)
            : await numbers.Where(n => n < number).MaxAsync(cancellationToken);
    }

    private ClusterRow NewCluster(string name)
    {
        var (sealedKey, publicKey) = keys.NewSigningKey();
        return new()
        {
            Id = Guid.NewGuid(),
            Name = name,
            CreatedAt = Microseconds.Truncate(time.GetUtcNow()),
            SealedSigningKey = sealedKey,
            PublicKey = publicKey,
            SealedKeyRing = keys.Seal(ClusterKeys.NewRing()),
        };
    }

    private async Task<CommitResult> AppendAsync(
        PortalDb db, ClusterRow row, RevisionRow? previous, Commit commit, string document, CancellationToken cancellationToken)
    {
        using var key = keys.OpenSigningKey(row.SealedSigningKey);
        var envelope = RevisionSigning.Sign(row.Id, (previous?.Number ?? 0) + 1, previous?.Hash ?? "", document, key);
        var before = previous is null ? null : records.Documents.Of(previous).Topology;
        var changes = before is null ? 0 : TopologyDiff.Compute(before, commit.Topology).Count;
        var revision = new RevisionRow
        {
            ClusterId = row.Id,
            Number = envelope.Number,
            Document = keys.SealText(envelope.Document),
            Hash = envelope.Hash,
            PreviousHash = envelope.PreviousHash,
            Signature = envelope.Signature,
            By = commit.By,
            Why = commit.Why,
            KeyedWhy = StoredJson.Write(KeyedText.Of(commit.Why) ?? KeyedMessage.Verbatim),
            At = Microseconds.Truncate(time.GetUtcNow()),
            Changes = changes,
        };
        db.Revisions.Add(revision);
        records.Documents.Remember(revision, document);
        FormerMark.Note(row, before, commit.Topology);
        row.Head = envelope.Number;
        row.Version++;
        row.Released = [];
        row.TrialBase = commit.Trial is null ? null : row.TrialBase ?? previous?.Number; // an unfinished rollout stays held back
        if (before is null || VoterSet.Differs(before, commit.Topology))
            row.VotersSince = envelope.Number;
        await audit.AppendAsync(db, commit.By, commit.What, row.Name, changes == 1 ? (Sentence)$"revision {envelope.Number}, one change: {commit.Why}" : $"revision {envelope.Number}, {changes} changes: {commit.Why}", "ok", cancellationToken);
        if (commit.Trial is { } operation)
            await OperationStore.AddLeasedAsync(db, operation, cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Cluster, row.Id, cancellationToken);
        return new CommitResult.Committed(await records.WithTrialAsync(db, row, revision, cancellationToken), Info(revision));
    }

    private static RevisionInfo Info(RevisionRow row) =>
        new(row.Number, row.At, row.By, Why(row.Why, row.KeyedWhy), row.Hash, row.Changes);

    private static string Why(string text, string? keyed) =>
        keyed is null ? text : KeyedText.Link(text, StoredJson.Read<KeyedMessage>(keyed));
}
