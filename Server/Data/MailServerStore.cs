using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>
/// The mail server that was entered in the dashboard. It is encrypted as a whole, so that write access to the database is not enough to
/// send the password to another host. Nothing is cached, so all portals use a change at once.
/// </summary>
public sealed class MailServerStore(NpgsqlDataSource source, IDbContextFactory<PortalDb> databases, ClusterKeys keys, AuditLog audit)
{
    public async Task<(MailServer Server, long Version)> ReadAsync(CancellationToken cancellationToken)
    {
        await using var command = source.Command("SELECT sealed, version FROM mail_server");
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        await reader.ReadAsync(cancellationToken);
        var stored = reader.GetString(0);
        var server = stored.Length == 0 ? MailServer.None : StoredJson.Read<MailServer>(keys.OpenText(stored));
        return (server, reader.GetInt64(1));
    }

    /// <summary>Replaces that version, with an audit entry. False if someone else has replaced it first.</summary>
    public async Task<bool> TryReplaceAsync(long version, MailServer server, string by, CancellationToken cancellationToken)
    {
        var stored = server.IsSet ? keys.SealText(StoredJson.Write(server)) : "";
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var replaced = await db.Database.ExecuteSqlAsync(
            $"UPDATE mail_server SET sealed = {stored}, version = version + 1 WHERE version = {version}", cancellationToken);
        if (replaced == 0)
            return false;

        var action = server.IsSet ? AuditAction.ChangeMailServer : AuditAction.RemoveMailServer;
        var detail = server.IsSet ? server.ToString() : "";
        await audit.AppendAsync(db, by, action, cluster: null, $"{detail}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return true;
    }
}
