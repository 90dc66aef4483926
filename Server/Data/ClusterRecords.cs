using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace ClusterPortal.Server.Data;

/// <summary>What every transaction on a cluster needs: it locks the row, commits a change, and makes a head of the rows.</summary>
public sealed class ClusterRecords(ClusterKeys keys)
{
    internal RevisionDocuments Documents { get; } = new(keys);

    internal static Task<ClusterRow?> LockAsync(PortalDb db, Guid clusterId, CancellationToken cancellationToken) =>
        db.Clusters.FromSql($"SELECT * FROM clusters WHERE id = {clusterId} AND deleted_at IS NULL FOR UPDATE")
            .SingleOrDefaultAsync(cancellationToken);

    /// <summary>Until the transaction ends. It also serialises those who create the cluster, which have no row to lock yet.</summary>
    internal static Task LockNameAsync(PortalDb db, string name, CancellationToken cancellationToken) =>
        db.Database.ExecuteSqlAsync($"SELECT pg_advisory_xact_lock(hashtext({name}), 1)", cancellationToken);

    internal static Task<RevisionRow> HeadRowAsync(PortalDb db, ClusterRow row, CancellationToken cancellationToken) =>
        db.Revisions.AsNoTracking().SingleAsync(r => r.ClusterId == row.Id && r.Number == row.Head, cancellationToken);

    /// <summary>No operation will finish or roll back the staged revision, so the next change replaces it.</summary>
    internal static async Task<bool> IsLeftAsync(PortalDb db, Guid clusterId, CancellationToken cancellationToken) =>
        !await db.Operations.AnyAsync(
            o => o.ClusterId == clusterId && o.Kind == OperationKind.Apply && o.State == (int)OperationState.Running, cancellationToken);

    /// <summary>Raises the version, notifies the replicas and commits.</summary>
    internal async Task<ClusterHead> ChangedAsync(
        PortalDb db, ClusterRow row, IDbContextTransaction transaction, CancellationToken cancellationToken)
    {
        row.Version++;
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Cluster, row.Id, cancellationToken);
        var head = await WithTrialAsync(db, row, await HeadRowAsync(db, row, cancellationToken), cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return head;
    }

    internal async Task<ClusterHead> WithTrialAsync(PortalDb db, ClusterRow row, RevisionRow newest, CancellationToken cancellationToken)
    {
        var head = Head(row, newest);
        if (row.TrialBase is not { } number)
            return head;
        var before = await db.Revisions.AsNoTracking().SingleAsync(r => r.ClusterId == row.Id && r.Number == number, cancellationToken);
        return head with { Trial = new(Envelope(before, keys.OpenText(before.Document)), row.Released.ToHashSet(StringComparer.Ordinal)) };
    }

    internal ClusterHead Head(ClusterRow row, RevisionRow revision)
    {
        var head = Head(row, revision, Documents.OfNewest(revision));
        if (!row.IsWatched)
            return head;
        using var signingKey = keys.OpenSigningKey(row.SealedSigningKey);
        return head with { Watchers = WatchersView.Of(head, signingKey) };
    }

    private ClusterHead Head(ClusterRow row, RevisionRow revision, RevisionDocuments.Opened document) => new(
        row.Id,
        row.Name,
        row.CreatedAt,
        row.Version,
        Envelope(revision, document.Text),
        document.Topology,
        keys.OpenRing(row.SealedKeyRing),
        row.PublicKey,
        row.VotersSince)
    {
        Unknown = UnknownRevisions.Of(row),
        FormerMarks = FormerMark.Of(row),
    };

    private static RevisionEnvelope Envelope(RevisionRow row, string document) => new()
    {
        ClusterId = row.ClusterId,
        Number = row.Number,
        Document = document,
        Hash = row.Hash,
        PreviousHash = row.PreviousHash,
        Signature = row.Signature,
    };
}
