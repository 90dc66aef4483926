using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>The queue of alert messages. Each recipient gets its messages in order, from one replica at a time.</summary>
public sealed class DeliveryStore(IDbContextFactory<PortalDb> databases, TimeProvider time)
{
    private const int MostLines = 50;
    private const int KeptPerCluster = 200;

    /// <summary>Longer than any attempt: after it, the replica that was sending is taken to be dead.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(45);

    /// <summary>Clusters with events that are due as alerts.</summary>
    public async Task<IReadOnlyList<Guid>> DueAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Database.SqlQuery<Guid>($"SELECT DISTINCT cluster_id FROM events WHERE alert_due <= now()")
            .ToListAsync(cancellationToken);
    }

    /// <summary>Turns all waiting events of a cluster into one message for each recipient. Each event is taken once.</summary>
    /// <param name="compose">Makes the lines from those events and from the ones stored just before them.</param>
    public async Task QueueEventsAsync(Guid clusterId, string cluster, IReadOnlyCollection<(string Key, string Shown)> recipients,
        Func<IReadOnlyList<ClusterEvent>, IReadOnlyList<ClusterEvent>, IReadOnlyList<string>> compose, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(compose);
        ArgumentNullException.ThrowIfNull(recipients);
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await LockAsync(db, clusterId, cancellationToken);
        var taken = await db.Events.FromSql(
            $"""
            UPDATE events SET alert_due = NULL WHERE cluster_id = {clusterId} AND alert_due IS NOT NULL
            AND EXISTS (SELECT FROM events WHERE cluster_id = {clusterId} AND alert_due <= now()) RETURNING *
            """).AsNoTracking().ToListAsync(cancellationToken);
        if (taken.Count > 0 && recipients.Count > 0)
        {
            var (first, kinds) = (taken.Min(e => e.Id), taken.Select(e => e.Kind).Distinct(StringComparer.Ordinal).ToList());
            var since = taken.Min(e => e.Order) - (long)TimeSpan.FromMinutes(1).TotalMicroseconds;
            var earlier = await db.Events.AsNoTracking()
                .Where(e => e.ClusterId == clusterId && e.Order >= since && e.Id < first && kinds.Contains(e.Kind))
                .OrderByDescending(e => e.Order).Take(EventStore.MaxPage).ToListAsync(cancellationToken);
            var lines = compose(taken.ConvertAll(e => EventStore.Shape(e, cluster)), earlier.ConvertAll(e => EventStore.Shape(e, cluster)));
            await QueueAsync(db, clusterId, recipients, lines, cancellationToken);
        }

        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>Queues a line, and makes whatever waits for these recipients due now.</summary>
    public async Task QueueNowAsync(
        Guid clusterId, IReadOnlyCollection<(string Key, string Shown)> recipients, string line, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await LockAsync(db, clusterId, cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"UPDATE alert_deliveries SET next_attempt = now() WHERE cluster_id = {clusterId} AND state = 'pending' AND next_attempt > now() + {Lease}",
            cancellationToken);
        await QueueAsync(db, clusterId, recipients, [line], cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>Takes the oldest pending message of each recipient, if it is due and no other replica is sending it.</summary>
    public async Task<IReadOnlyList<DeliveryRow>> ClaimAsync(int most, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Deliveries.FromSql(
            $"""
            WITH due AS MATERIALIZED (
              SELECT id FROM alert_deliveries WHERE state = 'pending' AND next_attempt <= now()
              AND id IN (SELECT min(id) FROM alert_deliveries WHERE state = 'pending' GROUP BY cluster_id, recipient_key)
              ORDER BY attempts, id LIMIT {most} FOR UPDATE SKIP LOCKED)
            UPDATE alert_deliveries SET attempts = attempts + 1, next_attempt = now() + {Lease} WHERE id IN (SELECT id FROM due) RETURNING *
            """).AsNoTracking().ToListAsync(cancellationToken);
    }

    /// <param name="error">Null: it was delivered.</param>
    /// <param name="retry">Null: no further attempt.</param>
    public async Task FinishAsync(DeliveryRow delivery, string? error, TimeSpan? retry, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(delivery);
        var state = error is null ? DeliveryRow.Delivered : retry is null ? DeliveryRow.Failed : DeliveryRow.Pending;
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            UPDATE alert_deliveries SET state = {state}, error = {error}, next_attempt = now() + {retry ?? TimeSpan.Zero}
            WHERE id = {delivery.Id} AND attempts = {delivery.Attempts}
            """,
            cancellationToken);
        await db.NotifyAsync(Notifications.Alerts, delivery.ClusterId, cancellationToken);
    }

    private static Task<int> LockAsync(PortalDb db, Guid clusterId, CancellationToken cancellationToken) =>
        db.Database.ExecuteSqlAsync($"SELECT pg_advisory_xact_lock(hashtext({clusterId.ToString()}), 2)", cancellationToken);

    /// <summary>A message that has not been tried yet takes the new lines, so a recipient that is down has at most two waiting.</summary>
    private async Task QueueAsync(PortalDb db, Guid clusterId, IReadOnlyCollection<(string Key, string Shown)> recipients,
        IReadOnlyList<string> lines, CancellationToken cancellationToken)
    {
        if (lines.Count == 0)
            return;
        var waiting = await db.Deliveries
            .FromSql($"SELECT * FROM alert_deliveries WHERE cluster_id = {clusterId} AND state = 'pending' AND attempts = 0 FOR UPDATE")
            .ToListAsync(cancellationToken);
        foreach (var (key, shown) in recipients)
        {
            var row = waiting.Find(d => d.RecipientKey == key) ?? db.Deliveries.Add(new DeliveryRow
            {
                ClusterId = clusterId,
                RecipientKey = key,
                Recipient = shown,
                At = time.GetUtcNow(),
                State = DeliveryRow.Pending,
                NextAttempt = DateTimeOffset.UnixEpoch,
            }).Entity;
            List<string> all = [.. row.Lines, .. lines];
            row.Lines = all.Count <= MostLines ? all : [.. all[..(MostLines / 2)], "… see the Events page for more", .. all[^((MostLines / 2) - 1)..]];
        }

        await db.SaveChangesAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            DELETE FROM alert_deliveries WHERE state <> 'pending'
            AND id IN (SELECT id FROM alert_deliveries WHERE cluster_id = {clusterId} ORDER BY id DESC OFFSET {KeptPerCluster})
            """,
            cancellationToken);
        await db.NotifyAsync(Notifications.Alerts, clusterId, cancellationToken);
    }
}
