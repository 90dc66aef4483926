using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Open alerts. Opening or resolving one stores its event and queues its message in the same transaction.</summary>
public sealed class AlertStore(
    IDbContextFactory<PortalDb> databases, EventStore events, DeliveryStore queue, Replica replica, TimeProvider time)
{
    private const int ShownDeliveries = 10;

    /// <summary>Replicas see reports at different moments. Only the live one with the lowest id decides, so alerts do not flap.</summary>
    public async Task<bool> IsOursToDecideAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return !await db.Set<ReplicaRow>()
            .FromSql($"SELECT * FROM replicas WHERE id < {replica.Id} AND seen_at > now() - interval '5 seconds'")
            .AnyAsync(cancellationToken);
    }

    /// <summary>Opening a silenced alert again, not silenced, sends it. An end is sent if and only if the start was.</summary>
    /// <param name="alerts">They share a message, in this order.</param>
    /// <param name="describe">Gets an alert as it is stored.</param>
    /// <param name="waiting">If it is given, the events that wait to be sent go into that message too.</param>
    /// <returns>An event for each alert that was not open or resolved already.</returns>
    public async Task<IReadOnlyList<ClusterEvent>> SetAsync(ClusterHead cluster, IReadOnlyList<ClusterAlert> alerts, bool open,
        IReadOnlyCollection<Recipient> recipients, Func<ClusterAlert, Notice> describe, DescribeEvents? waiting,
        CancellationToken cancellationToken)
    {
        var (now, notices, happened) = (Microseconds.Truncate(time.GetUtcNow()), new List<Notice>(), new List<NodeEvent>());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await DeliveryStore.LockAsync(db, cluster.Id, cancellationToken);
        foreach (var alert in alerts)
        {
            if (await Change(db, cluster, alert, open, now).AsNoTracking().ToListAsync(cancellationToken) is not [var row])
                continue;
            if (!row.Silenced)
                notices.Add(describe(row.ToAlert()));
            if (!open || row.OpenedAt == now)
                happened.Add(EventOf(alert, open, now));
        }

        if (notices.Count + happened.Count == 0)
            return [];
        if (notices.Count > 0 && waiting is not null)
            notices.AddRange(await DeliveryStore.TakeEventsAsync(db, cluster.Id, cluster.Name, waiting, cancellationToken));
        foreach (var message in notices.Chunk(Alert.MostNotices))
            await queue.QueueAsync(db, cluster.Id, recipients, message, cancellationToken);
        var batch = new EventBatch(cluster.Id, cluster.Name, Agent: null, "portal", happened);
        var stored = happened.Count == 0 ? []
            : await events.AddAsync((NpgsqlTransaction)transaction.GetDbTransaction(), batch, cancellationToken);
        await db.NotifyAsync(Notifications.Alerts, cluster.Id, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return stored;
    }

    /// <summary>Stores a start or end that was sent already. Its time is kept, because the id of its messages contains it.</summary>
    internal async Task<IReadOnlyList<ClusterEvent>> RecordAsync(
        ClusterHead cluster, ClusterAlert alert, bool open, DateTimeOffset at, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await DeliveryStore.LockAsync(db, cluster.Id, cancellationToken);
        if (await Change(db, cluster, alert, open, at).AsNoTracking().ToListAsync(cancellationToken) is not [var row])
            return [];
        var isNews = !open || row.OpenedAt == Microseconds.Truncate(at);
        var batch = new EventBatch(cluster.Id, cluster.Name, Agent: null, "portal", [EventOf(alert, open, at)]);
        var stored = isNews ? await events.AddAsync((NpgsqlTransaction)transaction.GetDbTransaction(), batch, cancellationToken) : [];
        await db.NotifyAsync(Notifications.Alerts, cluster.Id, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return stored;
    }

    public async Task<ClusterAlerts> ReadAsync(Guid clusterId, CancellationToken cancellationToken) =>
        (await ReadAsync([clusterId], cancellationToken))[clusterId];

    public async Task<IReadOnlyDictionary<Guid, ClusterAlerts>> ReadAsync(Guid[] clusters, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var open = (await db.Alerts.FromSql($"SELECT * FROM alerts WHERE cluster_id = ANY({clusters})").AsNoTracking()
                .OrderBy(a => a.OpenedAt).ToListAsync(cancellationToken))
            .ToLookup(a => a.ClusterId, a => a.ToAlert());
        var silences = (await db.Silences.FromSql($"SELECT * FROM alert_silences WHERE cluster_id = ANY({clusters})").AsNoTracking()
                .OrderBy(s => s.Until).ToListAsync(cancellationToken))
            .ToLookup(s => s.ClusterId, s => s.ToSilence());
        var deliveries = (await db.Deliveries.FromSql(
                $"""
                SELECT d.* FROM unnest({clusters}) AS c(id),
                LATERAL (SELECT * FROM alert_deliveries WHERE cluster_id = c.id
                  ORDER BY state = 'pending' AND error IS NOT NULL DESC, id DESC LIMIT {ShownDeliveries}) AS d
                """)
                .OrderByDescending(d => d.Id)
                .Select(d => new
                {
                    d.ClusterId,
                    Shown = new AlertDelivery(d.Id, d.Recipient, d.State, d.At, d.Lines[0], d.Attempts, d.Error),
                })
                .ToListAsync(cancellationToken))
            .ToLookup(d => d.ClusterId, d => d.Shown);
        return clusters.ToDictionary(
            id => id, id => new ClusterAlerts([.. open[id]], [.. deliveries[id]]) { Silences = [.. silences[id]] });
    }

    private static IQueryable<AlertRow> Change(PortalDb db, ClusterHead cluster, ClusterAlert alert, bool open, DateTimeOffset now)
    {
        var keyed = KeyedText.Of(alert.Data) is { } keys ? StoredJson.Write(keys) : null;
        var subject = AlertRow.SubjectOf(alert);
        return open
            ? db.Alerts.FromSql(
                $"""
                INSERT INTO alerts (cluster_id, kind, subject, opened_at, data, keyed_data, silenced)
                VALUES ({cluster.Id}, {alert.Kind}, {subject}, {now}, {StoredJson.Write(alert.Data)}, {keyed}, {alert.Silenced})
                ON CONFLICT (cluster_id, kind, subject)
                DO UPDATE SET silenced = false, data = excluded.data, keyed_data = excluded.keyed_data
                WHERE alerts.silenced AND NOT excluded.silenced RETURNING *
                """)
            : db.Alerts.FromSql(
                $"DELETE FROM alerts WHERE cluster_id = {cluster.Id} AND kind = {alert.Kind} AND subject = {subject} RETURNING *");
    }

    private static NodeEvent EventOf(ClusterAlert alert, bool open, DateTimeOffset now) => new()
    {
        Sequence = 0,
        Order = Microseconds.Since1970(now),
        At = now,
        Kind = open ? EventKind.AlertOpened : EventKind.AlertResolved,
        Severity = open ? EventSeverity.Error : EventSeverity.Info,
        Data = alert.Data.Where(d => open || d.Key is "reason" or "subject" or "item" or "fault" or "message")
            .ToDictionary(StringComparer.Ordinal),
    };
}
