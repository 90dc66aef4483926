using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>Writes acknowledgements, with their audit entry. Each is a column of its alert, and therefore ends with it.</summary>
public sealed class AcknowledgementStore(IDbContextFactory<PortalDb> databases, AuditLog audit)
{
    /// <summary>Replaces earlier ones. An alert that has ended and opened again since it was read is a new one, and gets none.</summary>
    public async Task SetAsync(ClusterHead cluster, IReadOnlyList<ClusterAlert> alerts, AlertAcknowledgement given, string detail,
        CancellationToken cancellationToken)
    {
        var kinds = alerts.Select(alert => alert.Kind).ToArray();
        var subjects = alerts.Select(AlertRow.SubjectOf).ToArray();
        var starts = alerts.Select(alert => alert.OpenedAt).ToArray();
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await DeliveryStore.LockAsync(db, cluster.Id, cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            UPDATE alerts SET acknowledgement = {StoredJson.Write(given)}
            WHERE cluster_id = {cluster.Id} AND (kind, subject, opened_at) IN (SELECT * FROM unnest({kinds}, {subjects}, {starts}))
            """,
            cancellationToken);
        await audit.AppendAsync(db, given.By, AuditAction.AcknowledgeAlert, cluster.Name, $"{detail}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Alerts, cluster.Id, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }
}
