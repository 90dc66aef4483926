using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>Agents and the one-time tokens that make them.</summary>
public sealed class AgentStore(IDbContextFactory<PortalDb> databases, AuditLog audit, TimeProvider time)
{
    public static Sentence TokenGone => $"The enrolment token has just been used or has expired. Create a new one.";

    /// <param name="only">Of this cluster; null: of all.</param>
    public async Task<IReadOnlyList<AgentRecord>> AllAsync(Guid? only, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Agents.Where(a => a.RevokedAt == null && (only == null || a.ClusterId == only))
            .Select(a => new AgentRecord(a.Id, a.ClusterId, a.Node, a.Kind, a.PublicKey)).ToListAsync(cancellationToken);
    }

    public async Task<CreatedEnrollmentToken> CreateTokenAsync(string by, Guid clusterId, string cluster, string? node, string kind, TimeSpan lifetime, CancellationToken cancellationToken)
    {
        var secret = TokenSecrets.New();
        var now = Microseconds.Truncate(time.GetUtcNow());
        var row = new EnrollmentTokenRow
        {
            Id = Guid.NewGuid(),
            ClusterId = clusterId,
            Adopts = kind == AgentKinds.Adopt ? cluster : null,
            Node = node,
            Kind = kind,
            Hash = TokenSecrets.Hash(secret),
            CreatedBy = by,
            CreatedAt = now,
            ExpiresAt = now + lifetime,
        };
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        db.EnrollmentTokens.Add(row);
        await audit.AppendAsync(db, by, AuditAction.CreateEnrollmentToken, cluster, node is null ? (Sentence)$"for any node, until {row.ExpiresAt:u}" : $"for {node}, until {row.ExpiresAt:u}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return new(new(row.Id, cluster, node, kind, row.CreatedAt, row.ExpiresAt, null, null), secret);
    }

    /// <param name="clusters">Null: of all clusters.</param>
    public async Task<IReadOnlyList<EnrollmentTokenInfo>> TokensAsync(
        int limit, IReadOnlyList<string>? clusters, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.EnrollmentTokens
            .Select(t => new { t, Name = t.Adopts ?? db.Clusters.Where(c => c.Id == t.ClusterId).Select(c => c.Name).First() })
            .Where(x => clusters == null || clusters.Contains(x.Name))
            .OrderByDescending(x => x.t.CreatedAt).Take(limit)
            .Select(x => new EnrollmentTokenInfo(x.t.Id, x.Name, x.t.Node, x.t.Kind, x.t.CreatedAt, x.t.ExpiresAt, x.t.UsedAt, x.t.UsedBy)).ToListAsync(cancellationToken);
    }

    /// <summary>What a token is for, whatever its state; null when there is none.</summary>
    public async Task<EnrollmentTokenRow?> FindTokenAsync(string secret, CancellationToken cancellationToken)
    {
        var hash = TokenSecrets.Hash(secret);
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.EnrollmentTokens.AsNoTracking().SingleOrDefaultAsync(t => t.Hash == hash, cancellationToken);
    }

    /// <summary>Uses up a token and enrols the node; an older agent of that node is revoked with it. Null: someone else used the token first, or it ran out.</summary>
    public async Task<AgentRecord?> EnrolAsync(EnrollmentTokenRow token, string cluster, string node, string publicKey, CancellationToken cancellationToken)
    {
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await UnknownRevisions.ForgetAsync(db, token.ClusterId, node, cancellationToken);
        if (!await UseAsync(db, token, node, now, cancellationToken))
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
        await audit.AppendAsync(db, by, AuditAction.RevokeAgent, cluster,
            $"{node}, which keeps the heartbeat keys until they are rotated", "ok", cancellationToken);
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

    /// <summary>One statement decides the race: only one transaction finds the token unused.</summary>
    internal static async Task<bool> UseAsync(
        PortalDb db, EnrollmentTokenRow token, string node, DateTimeOffset now, CancellationToken cancellationToken) =>
        await db.EnrollmentTokens.Where(t => t.Id == token.Id && t.UsedAt == null && t.ExpiresAt > now)
            .ExecuteUpdateAsync(t => t.SetProperty(x => x.UsedAt, now).SetProperty(x => x.UsedBy, node), cancellationToken) > 0;
}
