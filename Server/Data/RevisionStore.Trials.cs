using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>What changes beside the topology: how far a trial is, and the heartbeat keys.</summary>
public sealed partial class RevisionStore
{
    /// <summary>Gives the revision on trial to more nodes; with null the trial ends and everybody gets it.</summary>
    /// <returns>Null: there is no such trial any more, or the operation belongs to another replica.</returns>
    public async Task<ClusterHead?> ReleaseAsync(Guid clusterId, long number, Guid operation, IReadOnlyCollection<string>? nodes, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (await ClusterRecords.LockAsync(db, clusterId, cancellationToken) is not { TrialBase: not null } row || row.Head != number)
            return null;
        if (!await IsOursAsync(db, operation, cancellationToken))
            return null;
        row.TrialBase = nodes is null ? null : row.TrialBase;
        row.Released = nodes is null ? [] : [.. row.Released.Union(nodes, StringComparer.Ordinal)];
        return await records.ChangedAsync(db, row, transaction, cancellationToken);
    }

    /// <summary>Changes the heartbeat key ring. Null from <paramref name="change"/> leaves it as it is.</summary>
    public async Task<ClusterHead?> ChangeKeysAsync(Guid clusterId, string by, Func<KeyRing, KeyRing?> change, Sentence detail, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (await ClusterRecords.LockAsync(db, clusterId, cancellationToken) is not { } row
            || change(keys.OpenRing(row.SealedKeyRing)) is not { } ring)
            return null;
        row.SealedKeyRing = keys.Seal(ring with { Generation = keys.OpenRing(row.SealedKeyRing).Generation + 1 });
        await audit.AppendAsync(db, by, OperationKind.RotateKeys, row.Name, detail, "ok", cancellationToken);
        return await records.ChangedAsync(db, row, transaction, cancellationToken);
    }

    /// <summary>Nobody takes the operation over before this transaction has ended.</summary>
    private async Task<bool> IsOursAsync(PortalDb db, Guid operation, CancellationToken cancellationToken) =>
        (await db.Operations.FromSql($"SELECT * FROM operations WHERE id = {operation} AND owner = {replica.Id} AND state = {(int)OperationState.Running} FOR UPDATE").AsNoTracking().ToListAsync(cancellationToken)).Count > 0;
}
