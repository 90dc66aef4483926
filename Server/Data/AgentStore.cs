using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>The enrolled agents.</summary>
public sealed class AgentStore(IDbContextFactory<PortalDb> databases, AuditLog audit, TimeProvider time)
{
    /// <param name="only">Of this cluster; null: of all.</param>
    public async Task<IReadOnlyList<AgentRecord>> AllAsync(Guid? only, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Agents.Where(a => a.RevokedAt == null && (only == null || a.ClusterId == only))
            .Select(a => new AgentRecord(a.Id, a.ClusterId, a.Node, a.Kind, a.PublicKey) { EnrolledAt = a.EnrolledAt })
            .ToListAsync(cancellationToken);
    }

    /// <summary>Uses up a token and enrols the node; an older agent of that node is revoked with it. Null: someone else used the token first, or it ran out.</summary>
    public async Task<AgentRecord?> EnrolAsync(EnrollmentTokenRow token, string cluster, string node, string publicKey, CancellationToken cancellationToken)
    {
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await UnknownRevisions.ForgetAsync(db, token.ClusterId, node, cancellationToken);
        if (!await EnrollmentTokenStore.UseAsync(db, token, node, now, cancellationToken))
            return null;
        await db.Agents.Where(a => a.ClusterId == token.ClusterId && a.Node == node && a.RevokedAt == null)
            .ExecuteUpdateAsync(a => a.SetProperty(x => x.RevokedAt, now), cancellationToken);
        var row = new AgentRow { Id = Guid.NewGuid(), ClusterId = token.ClusterId, Node = node, Kind = token.Kind, PublicKey = publicKey, EnrolledAt = now };
        db.Agents.Add(row);
        await audit.AppendAsync(db, Sentence.Text($"token of {token.CreatedBy}"), AuditAction.Enroll, cluster, token.Kind == "probe" ? (Sentence)$"{node} as a probe" : $"{node}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Agents, token.ClusterId, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return new(row.Id, row.ClusterId, row.Node, row.Kind, row.PublicKey);
    }

    public async Task<bool> RevokeAsync(string by, Guid clusterId, string cluster, string node, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await UnknownRevisions.ForgetAsync(db, clusterId, node, cancellationToken);
        var revoked = await db.Agents.Where(a => a.ClusterId == clusterId && a.Node == node && a.RevokedAt == null)
            .ExecuteUpdateAsync(a => a.SetProperty(x => x.RevokedAt, time.GetUtcNow()), cancellationToken);
        if (revoked == 0)
            return false;
        var hadNoKeys = await db.Clusters.AnyAsync(c => c.Id == clusterId && c.IsWatched, cancellationToken);
        var detail = hadNoKeys ? (Sentence)$"{node}" : $"{node}, which keeps the heartbeat keys until they are rotated";
        await audit.AppendAsync(db, by, AuditAction.RevokeAgent, cluster, detail, "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Agents, clusterId, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return true;
    }

    /// <summary>An adopted agent keeps its id, and replaces any other agent of its node.</summary>
    internal static async Task EnrolAdoptedAsync(PortalDb db, AgentRecord agent, DateTimeOffset now, CancellationToken cancellationToken)
    {
        await db.Agents.Where(a => a.ClusterId == agent.ClusterId && a.Node == agent.Node && a.RevokedAt == null)
            .ExecuteUpdateAsync(a => a.SetProperty(x => x.RevokedAt, now), cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            INSERT INTO agents (id, cluster_id, node, kind, public_key, enrolled_at)
            VALUES ({agent.Id}, {agent.ClusterId}, {agent.Node}, {agent.Kind}, {agent.PublicKey}, {now})
            ON CONFLICT (id) DO UPDATE SET public_key = excluded.public_key, revoked_at = NULL
            """,
            cancellationToken);
    }
}
