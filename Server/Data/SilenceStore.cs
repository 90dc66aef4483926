using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>Writes timed silences, each with its audit entry. A cluster and each of its nodes have at most one.</summary>
public sealed class SilenceStore(IDbContextFactory<PortalDb> databases, AuditLog audit, TimeProvider time)
{
    public async Task SetAsync(ClusterHead cluster, AlertSilence silence, Sentence detail, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            INSERT INTO alert_silences (cluster_id, node, since, until, who, reason)
            VALUES ({cluster.Id}, {silence.Node ?? ""}, {silence.Since}, {silence.Until}, {silence.By}, {silence.Reason})
            ON CONFLICT (cluster_id, node)
            DO UPDATE SET since = excluded.since, until = excluded.until, who = excluded.who, reason = excluded.reason
            """,
            cancellationToken);
        await audit.AppendAsync(db, silence.By, AuditAction.SilenceAlerts, cluster.Name, detail, "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Alerts, cluster.Id, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>Does nothing if there is no such silence.</summary>
    public async Task EndAsync(ClusterHead cluster, string? node, string by, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (await db.Silences.Where(s => s.ClusterId == cluster.Id && s.Node == (node ?? "")).ExecuteDeleteAsync(cancellationToken) == 0)
            return;
        await audit.AppendAsync(db, by, AuditAction.EndSilence, cluster.Name, $"{node ?? cluster.Name}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Alerts, cluster.Id, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>The notification makes every replica look at the cluster's alerts again.</summary>
    public async Task EndExpiredAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            WITH ended AS (DELETE FROM alert_silences WHERE until <= {time.GetUtcNow()} RETURNING cluster_id)
            SELECT pg_notify({Notifications.Channel}, concat_ws(' ', {Notifications.Alerts}, cluster_id)) FROM ended
            """,
            cancellationToken);
    }
}
