using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>An operation whose replica has fallen silent, taken over by this one.</summary>
/// <param name="Context">What its owner left to go on with; null: nobody can.</param>
public sealed record AdoptedOperation(Guid ClusterId, ClusterOperation Operation, string? Context, string? CancelledBy);

/// <summary>
/// Operations with their progress. Each belongs to one replica for as long as that renews its lease; the database's clock decides,
/// so that no two ever act for the same one.
/// </summary>
public sealed class OperationStore(IDbContextFactory<PortalDb> databases, Replica replica)
{
    /// <summary>How long an operation stays with a replica that says nothing.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(15);

    /// <summary>A row for <paramref name="operation"/> that belongs to this replica; see <see cref="AddLeasedAsync"/>.</summary>
    public OperationRow Row(Guid clusterId, ClusterOperation operation, string? context)
    {
        return new()
        {
            Id = operation.Id,
            ClusterId = clusterId,
            Kind = operation.Kind,
            State = (int)operation.State,
            StartedAt = Microseconds.Truncate(operation.StartedAt),
            Document = StoredJson.Write(operation),
            Context = context,
            Owner = replica.Id,
        };
    }

    /// <summary>Adds the row with its first lease to the caller's transaction, which saves it.</summary>
    internal static async Task AddLeasedAsync(PortalDb db, OperationRow row, CancellationToken cancellationToken)
    {
        // now() is the start of the transaction, which may have waited for a lock since.
        var clock = await db.Database.SqlQuery<DateTimeOffset>($"SELECT clock_timestamp()").ToListAsync(cancellationToken);
        row.OwnedUntil = clock[0] + Lease;
        db.Operations.Add(row);
    }

    /// <summary>For an operation that has begun already, whatever else runs.</summary>
    public Task AddAsync(Guid clusterId, ClusterOperation operation, string? context, CancellationToken cancellationToken) =>
        TryAddAsync(Row(clusterId, operation, context), rivals: [], ended: [], cancellationToken);

    /// <summary>False, and nothing is stored, if an operation of one of the kinds <paramref name="rivals"/> runs in the cluster.</summary>
    /// <param name="ended">Operations whose end is not stored yet.</param>
    internal async Task<bool> TryAddAsync(OperationRow row, string[] rivals, Guid[] ended, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (rivals.Length > 0)
        {
            // A statement of its own, so that the query's snapshot includes the insert of whoever held the lock before.
            await db.Database.ExecuteSqlAsync($"SELECT pg_advisory_xact_lock(hashtext({row.ClusterId.ToString()}), 3)", cancellationToken);
            var running = db.Operations.FromSql(
                $"""
                SELECT * FROM operations WHERE cluster_id = {row.ClusterId}
                AND state = {(int)OperationState.Running} AND kind = ANY({rivals}) AND id <> ALL({ended})
                """);
            if (await running.AnyAsync(cancellationToken))
                return false;
        }

        await AddLeasedAsync(db, row, cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Operation, $"{row.ClusterId} {row.Id} {replica.Id}", cancellationToken);
        await transaction.CommitAsync(CancellationToken.None); // a client that hangs up must not leave the outcome unknown
        return true;
    }

    /// <summary>Writes progress and renews the lease.</summary>
    /// <returns>Whether it is still ours, and who asked for its end.</returns>
    public async Task<(bool Ours, string? CancelledBy)> SaveAsync(Guid clusterId, ClusterOperation operation, string? context, CancellationToken cancellationToken)
    {
        var document = StoredJson.Write(operation);
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var saved = await db.Operations.FromSql(
            $"""
            UPDATE operations SET document = {document}, context = {context}, state = {(int)operation.State}, owned_until = now() + {Lease}
            WHERE id = {operation.Id} AND owner = {replica.Id} RETURNING *
            """).AsNoTracking().ToListAsync(cancellationToken);
        if (saved is not [var row])
            return (false, null);
        await db.NotifyAsync(Notifications.Operation, $"{clusterId} {operation.Id} {replica.Id}", cancellationToken);
        return (true, row.CancelledBy);
    }

    /// <summary>The portal ends: another one may go on at once.</summary>
    public async Task HandOverAsync(Guid id, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync($"UPDATE operations SET owned_until = now() WHERE id = {id} AND owner = {replica.Id}", cancellationToken);
    }

    /// <summary>Takes over the running operations whose lease has expired.</summary>
    /// <param name="active">What this replica runs. It continues those, however long the database was away.</param>
    public async Task<IReadOnlyList<AdoptedOperation>> AdoptAsync(Guid[] active, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await db.Operations.FromSql(
            $"""
            UPDATE operations SET owner = {replica.Id}, owned_until = now() + {Lease}
            WHERE state = {(int)OperationState.Running} AND owned_until < now() AND id <> ALL({active}) RETURNING *
            """).AsNoTracking().ToListAsync(cancellationToken);
        return [.. rows.Select(r => new AdoptedOperation(r.ClusterId, Shape(r), r.Context, r.CancelledBy))];
    }

    /// <returns>False: it has ended already, or never was.</returns>
    public async Task<bool> AskToCancelAsync(Guid clusterId, Guid id, string by, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        if (await db.Operations.Where(o => o.Id == id && o.ClusterId == clusterId && o.State == (int)OperationState.Running)
            .ExecuteUpdateAsync(o => o.SetProperty(x => x.CancelledBy, by), cancellationToken) == 0)
            return false;
        await db.NotifyAsync(Notifications.Operation, $"{clusterId} {id} {Guid.Empty}", cancellationToken);
        return true;
    }

    public async Task<(ClusterOperation Operation, string? CancelledBy)?> FindAsync(Guid clusterId, Guid id, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Operations.AsNoTracking().SingleOrDefaultAsync(o => o.Id == id && o.ClusterId == clusterId, cancellationToken) is { } row
            ? (Shape(row), row.CancelledBy)
            : null;
    }

    /// <summary>Newest first.</summary>
    public async Task<IReadOnlyList<ClusterOperation>> NewestAsync(Guid clusterId, DateTimeOffset? before, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = db.Operations.AsNoTracking().Where(o => o.ClusterId == clusterId && (before == null || o.StartedAt < before));
        return [.. (await rows.OrderByDescending(o => o.StartedAt).Take(limit).ToListAsync(cancellationToken)).Select(Shape)];
    }

    /// <summary>Oldest first.</summary>
    public async Task<IReadOnlyList<ClusterOperation>> StartedInAsync(
        Guid clusterId, TimeRange range, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = db.Operations.AsNoTracking().Where(o => o.ClusterId == clusterId)
            .Where(o => o.StartedAt >= range.From && o.StartedAt <= range.To);
        return [.. (await rows.OrderBy(o => o.StartedAt).Take(limit).ToListAsync(cancellationToken)).Select(Shape)];
    }

    /// <summary>The newest of each of these clusters, in no order.</summary>
    public async Task<IReadOnlyList<(Guid ClusterId, ClusterOperation Operation)>> NewestAsync(
        Guid[] clusters, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await db.Operations.FromSql(
            $"""
            SELECT o.* FROM unnest({clusters}) AS c(id),
            LATERAL (SELECT * FROM operations WHERE cluster_id = c.id ORDER BY started_at DESC LIMIT {limit}) AS o
            """).AsNoTracking().ToListAsync(cancellationToken);
        return rows.ConvertAll(r => (r.ClusterId, Shape(r)));
    }

    private static ClusterOperation Shape(OperationRow row) => StoredJson.Read<ClusterOperation>(row.Document);
}
