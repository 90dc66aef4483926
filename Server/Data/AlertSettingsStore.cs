using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The single row of <see cref="AlertSettings"/>. It is encrypted, because the URL of a webhook is a secret.</summary>
public sealed class AlertSettingsStore(NpgsqlDataSource source, IDbContextFactory<PortalDb> databases, ClusterKeys keys, AuditLog audit)
{
    public async Task<AlertSettings> ReadAsync(CancellationToken cancellationToken)
    {
        await using var command = source.Command("SELECT sealed, version FROM alert_settings");
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        await reader.ReadAsync(cancellationToken);
        var stored = reader.GetString(0);
        var settings = stored.Length == 0 ? AlertSettings.Initial : StoredJson.Read<AlertSettings>(keys.OpenText(stored));
        return settings with { Version = reader.GetInt64(1) };
    }

    /// <summary>Replaces the version that the settings name, with an audit entry. False if someone else has replaced it first.</summary>
    public async Task<bool> TryReplaceAsync(AlertSettings settings, string by, Sentence detail, CancellationToken cancellationToken)
    {
        var stored = keys.SealText(StoredJson.Write(settings));
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var replaced = await db.Database.ExecuteSqlAsync(
            $"UPDATE alert_settings SET sealed = {stored}, version = version + 1 WHERE version = {settings.Version}", cancellationToken);
        if (replaced == 0)
            return false;

        await audit.AppendAsync(db, by, AuditAction.ChangeAlertSettings, cluster: null, detail, "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.AlertSettings, "", cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return true;
    }
}
