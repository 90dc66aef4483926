using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Open alerts. Opening or resolving one stores its event in the same transaction, and that event is what is sent.</summary>
public sealed class AlertStore(IDbContextFactory<PortalDb> databases, EventStore events, Replica replica, TimeProvider time)
{
    private const int ShownDeliveries = 10;

    /// <summary>Replicas see reports at different moments. Only the live one with the lowest id decides, so alerts do not flap.</summary>
    public async Task<bool> IsOursToDecideAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return !await db.Set<ReplicaRow>()
            .FromSql($"""
                SELECT * FROM replicas WHERE id < {replica.Id} AND seen_at > now() - interval '5 seconds'
                AND id IN (SELECT replica FROM rosters) -- a portal of 0.1.0 has no roster, and decides no alerts

                """)
            .AnyAsync(cancellationToken);
    }

    /// <param name="isAlert">See <see cref="EventBatch.IsAlert"/>.</param>
    /// <returns>The event; none if the alert was open or resolved already.</returns>
    public async Task<IReadOnlyList<ClusterEvent>> SetAsync(
        ClusterHead cluster, ClusterAlert alert, bool open, Func<NodeEvent, bool> isAlert, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(alert);
        var (now, data) = (Microseconds.Truncate(time.GetUtcNow()), StoredJson.Write(alert.Data));
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var changed = open
            ? await db.Database.ExecuteSqlAsync(
                $"""
                INSERT INTO alerts (cluster_id, kind, subject, opened_at, data)
                VALUES ({cluster.Id}, {alert.Kind}, {alert.Subject}, {now}, {data}) ON CONFLICT DO NOTHING
                """,
                cancellationToken)
            : await db.Alerts.Where(a => a.ClusterId == cluster.Id && a.Kind == alert.Kind && a.Subject == alert.Subject)
                .ExecuteDeleteAsync(cancellationToken);
        if (changed == 0)
            return [];
        var said = new NodeEvent
        {
            Sequence = 0,
            Order = Microseconds.Since1970(now),
            At = now,
            Kind = open ? EventKind.AlertOpened : EventKind.AlertResolved,
            Severity = open ? EventSeverity.Error : EventSeverity.Info,
            Data = open
                ? alert.Data
                : alert.Data.Where(d => d.Key is "reason" or "subject" or "fault").ToDictionary(StringComparer.Ordinal),
        };
        var batch = new EventBatch(cluster.Id, cluster.Name, Agent: null, "portal", [said]) { IsAlert = isAlert };
        var stored = await events.AddAsync((NpgsqlTransaction)transaction.GetDbTransaction(), batch, cancellationToken);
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
            .ToLookup(a => a.ClusterId,
                a => new ClusterAlert(a.Kind, a.Subject, a.OpenedAt, StoredJson.Read<Dictionary<string, string>>(a.Data)));
        var deliveries = (await db.Deliveries.FromSql(
                $"""
                SELECT d.* FROM unnest({clusters}) AS c(id),
                LATERAL (SELECT * FROM alert_deliveries WHERE cluster_id = c.id ORDER BY id DESC LIMIT {ShownDeliveries}) AS d
                """)
                .OrderByDescending(d => d.Id)
                .Select(d => new
                {
                    d.ClusterId,
                    Shown = new AlertDelivery(d.Id, d.Recipient, d.State, d.At, d.Lines[0], d.Attempts, d.Error),
                })
                .ToListAsync(cancellationToken))
            .ToLookup(d => d.ClusterId, d => d.Shown);
        return clusters.ToDictionary(id => id, id => new ClusterAlerts([.. open[id]], [.. deliveries[id]]));
    }
}
