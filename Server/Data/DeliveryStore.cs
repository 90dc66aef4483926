using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>The queue of alert messages. Each recipient gets its messages in order, from one replica at a time.</summary>
public sealed class DeliveryStore(IDbContextFactory<PortalDb> databases, TimeProvider time)
{
    private const int MostLines = 50;
    private const int MostWaitingApart = 10;
    private const int KeptPerCluster = 200;

    /// <summary>Longer than any attempt: after it, the replica that was sending is taken to be dead.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(45);

    /// <summary>Clusters with events that are due as alerts.</summary>
    /// <param name="held">The events of these clusters are due later by <paramref name="delay"/>.</param>
    public async Task<IReadOnlyList<Guid>> DueAsync(Guid[] held, TimeSpan delay, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Database.SqlQuery<Guid>(
            $"""
            SELECT DISTINCT cluster_id FROM events WHERE alert_due <= now() AND (cluster_id <> ALL({held}) OR alert_due + {delay} <= now())
            """).ToListAsync(cancellationToken);
    }

    /// <summary>Turns all waiting events of a cluster into messages for each recipient. Each event is taken once.</summary>
    public async Task QueueEventsAsync(Guid clusterId, string cluster, IReadOnlyCollection<Recipient> recipients,
        DescribeEvents describe, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await LockAsync(db, clusterId, cancellationToken);
        var notices = await TakeEventsAsync(db, clusterId, cluster, recipients.Count > 0 ? describe : null, cancellationToken);
        foreach (var message in AlertPace.Messages(notices, time.GetUtcNow()))
            await QueueAsync(db, clusterId, recipients, message, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>Queues a notice, and makes whatever waits for these recipients due now.</summary>
    public async Task QueueNowAsync(
        Guid clusterId, IReadOnlyCollection<Recipient> recipients, Notice notice, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await LockAsync(db, clusterId, cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"UPDATE alert_deliveries SET next_attempt = now() WHERE cluster_id = {clusterId} AND state = 'pending' AND next_attempt > now() + {Lease}",
            cancellationToken);
        await QueueAsync(db, clusterId, recipients, [notice], cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>
    /// Queues the firing alerts again, unless a repeat waits. Going through the queue, a repeat never overtakes an alert's end.
    /// </summary>
    public async Task QueueRepeatAsync(
        Guid clusterId, Recipient recipient, Func<ClusterAlert, Notice> describe, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await LockAsync(db, clusterId, cancellationToken);
        var repeats = db.Deliveries.Where(d => d.ClusterId == clusterId && d.RecipientKey == recipient.Key && d.Repeats);
        var firing = await db.Alerts.AsNoTracking().Where(a => a.ClusterId == clusterId && !a.Silenced).ToListAsync(cancellationToken);
        if (firing.Count == 0 || await repeats.AnyAsync(d => d.State == AlertDelivery.Pending, cancellationToken))
            return;
        await repeats.ExecuteDeleteAsync(cancellationToken);
        var row = Add(db, clusterId, recipient, repeats: true);
        row.Lines = [FormattableString.Invariant($"Alerts that are still firing: {firing.Count}")];
        row.Notices = StoredJson.Write(firing.ConvertAll(a => describe(a.ToAlert())));
        await db.SaveChangesAsync(cancellationToken);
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

    /// <summary>The messages that are due, oldest first, for when the disk has no room even for a claim.</summary>
    internal async Task<List<DeliveryRow>> PeekAsync(int most, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Deliveries
            .FromSql($"SELECT * FROM alert_deliveries WHERE state = 'pending' AND next_attempt <= now() ORDER BY id LIMIT {most}")
            .AsNoTracking().ToListAsync(cancellationToken);
    }

    internal async Task RemoveAsync(long[] ids, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var removed = await db.Deliveries.FromSql($"DELETE FROM alert_deliveries WHERE id = ANY({ids}) RETURNING *")
            .AsNoTracking().ToListAsync(cancellationToken);
        foreach (var cluster in removed.Select(row => row.ClusterId).Distinct())
            await db.NotifyAsync(Notifications.Alerts, cluster, cancellationToken);
    }

    /// <param name="error">Null: it was delivered.</param>
    /// <param name="retry">Null: no further attempt.</param>
    public async Task FinishAsync(DeliveryRow delivery, string? error, TimeSpan? retry, CancellationToken cancellationToken)
    {
        var state = error is null ? AlertDelivery.Delivered : retry is null ? AlertDelivery.Failed : AlertDelivery.Pending;
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            UPDATE alert_deliveries SET state = {state}, error = {error}, next_attempt = now() + {retry ?? TimeSpan.Zero}
            WHERE id = {delivery.Id} AND attempts = {delivery.Attempts}
            """,
            cancellationToken);
        await db.NotifyAsync(Notifications.Alerts, delivery.ClusterId, cancellationToken);
    }

    internal static Task<int> LockAsync(PortalDb db, Guid clusterId, CancellationToken cancellationToken) =>
        db.Database.ExecuteSqlAsync($"SELECT pg_advisory_xact_lock(hashtext({clusterId.ToString()}), 2)", cancellationToken);

    /// <summary>All waiting events, if one of them is due. The caller holds the cluster's lock.</summary>
    /// <param name="describe">Null: nobody is told.</param>
    internal static async Task<IReadOnlyList<Notice>> TakeEventsAsync(
        PortalDb db, Guid clusterId, string cluster, DescribeEvents? describe, CancellationToken cancellationToken)
    {
        var taken = await db.Events.FromSql(
            $"""
            UPDATE events SET alert_due = NULL WHERE cluster_id = {clusterId} AND alert_due IS NOT NULL
            AND EXISTS (SELECT FROM events WHERE cluster_id = {clusterId} AND alert_due <= now()) RETURNING *
            """).AsNoTracking().ToListAsync(cancellationToken);
        if (taken.Count == 0 || describe is null)
            return [];
        var (first, kinds) = (taken.Min(e => e.Id), taken.Select(e => e.Kind).Distinct(StringComparer.Ordinal).ToList());
        var since = taken.Min(e => e.Order) - (long)TimeSpan.FromMinutes(1).TotalMicroseconds;
        var earlier = await db.Events.AsNoTracking()
            .Where(e => e.ClusterId == clusterId && e.Order >= since && e.Id < first && kinds.Contains(e.Kind))
            .OrderByDescending(e => e.Order).Take(EventStore.MaxPage).ToListAsync(cancellationToken);
        return describe(taken.ConvertAll(e => EventStore.Shape(e, cluster)), earlier.ConvertAll(e => EventStore.Shape(e, cluster)));
    }

    /// <summary>The caller holds the cluster's lock.</summary>
    internal async Task QueueAsync(PortalDb db, Guid clusterId, IReadOnlyCollection<Recipient> recipients,
        IReadOnlyList<Notice> notices, CancellationToken cancellationToken)
    {
        var untried = await db.Deliveries
            .FromSql($"SELECT * FROM alert_deliveries WHERE cluster_id = {clusterId} AND state = 'pending' AND attempts = 0 FOR UPDATE")
            .ToListAsync(cancellationToken);
        var since = time.GetUtcNow() - AlertPace.Window;
        var recent = await db.Deliveries.AsNoTracking()
            .Where(d => d.ClusterId == clusterId && d.At > since && d.State != AlertDelivery.Failed).ToListAsync(cancellationToken);
        foreach (var recipient in recipients)
        {
            var waiting = untried.Where(d => d.RecipientKey == recipient.Key).OrderBy(d => d.Id).ToList();
            var row = RowFor(db, clusterId, recipient, notices, waiting, recent.Where(d => d.RecipientKey == recipient.Key));
            row.Lines = [.. row.Lines, .. notices.Select(notice => notice.Headline())];
            row.Notices = StoredJson.Write(row.ReadNotices().Concat(notices));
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

    /// <summary>The notices get a row of their own, unless they join a summary of repeats, or the recipient has a backlog.</summary>
    /// <param name="waiting">The recipient's messages that have not been tried, oldest first.</param>
    private DeliveryRow RowFor(PortalDb db, Guid clusterId, Recipient recipient, IReadOnlyList<Notice> notices, List<DeliveryRow> waiting,
        IEnumerable<DeliveryRow> recent)
    {
        var now = time.GetUtcNow();
        var summary = waiting.Find(d => d.NextAttempt > now);
        var earlier = recent.Select(d => (d.At, (IReadOnlyList<Notice>)d.ReadNotices()));
        var heldUntil = recipient.NeedsRepeats ? null : AlertPace.HeldUntil(notices, summary?.ReadNotices() ?? [], earlier, now);
        if (heldUntil is not null && summary is not null)
            return summary;
        summary?.NextAttempt = DateTimeOffset.UnixEpoch;
        if (waiting is { Count: >= MostWaitingApart } and [.., { Repeats: false } last] && last.Lines.Count + notices.Count <= MostLines)
            return last;
        if (waiting.Count >= AlertPace.MostWaiting)
            (waiting[0].State, waiting[0].Error) = (AlertDelivery.Failed, "dropped: too many messages were waiting");
        var row = Add(db, clusterId, recipient, repeats: false);
        row.NextAttempt = heldUntil ?? row.NextAttempt;
        return row;
    }

    private DeliveryRow Add(PortalDb db, Guid clusterId, Recipient recipient, bool repeats) => db.Deliveries.Add(new()
    {
        ClusterId = clusterId,
        RecipientKey = recipient.Key,
        Recipient = recipient.Shown,
        At = time.GetUtcNow(),
        State = AlertDelivery.Pending,
        NextAttempt = DateTimeOffset.UnixEpoch,
        Repeats = repeats,
    }).Entity;
}
