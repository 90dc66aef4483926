using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>The tokens with which machines enrol.</summary>
public sealed class EnrollmentTokenStore(IDbContextFactory<PortalDb> databases, AuditLog audit, TimeProvider time)
{
    public static Sentence Gone => $"The enrolment token has just been used or has expired. Create a new one.";

    /// <param name="clusterId">Empty if the token may create its cluster.</param>
    public async Task<CreatedEnrollmentToken> CreateAsync(
        string by, Guid clusterId, EnrolmentTerms terms, CancellationToken cancellationToken)
    {
        var secret = TokenSecrets.New();
        var now = Microseconds.Truncate(time.GetUtcNow());
        var row = new EnrollmentTokenRow
        {
            Id = Guid.NewGuid(),
            ClusterId = clusterId,
            Adopts = AgentKinds.MayCreateCluster(terms.Kind) ? terms.Cluster : null,
            Node = terms.Node,
            Kind = terms.Kind,
            Machines = terms.Machines,
            Hash = TokenSecrets.Hash(secret),
            CreatedBy = by,
            CreatedAt = now,
            ExpiresAt = now.AddMinutes(terms.Minutes),
        };
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        db.EnrollmentTokens.Add(row);
        await audit.AppendAsync(db, by, AuditAction.CreateEnrollmentToken, terms.Cluster, Reach(row), "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return new(Info(row, terms.Cluster), secret);
    }

    /// <param name="clusters">Null: of all clusters.</param>
    public async Task<IReadOnlyList<EnrollmentTokenInfo>> NewestAsync(
        int limit, IReadOnlyList<string>? clusters, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var found = await Named(db, clusters).OrderByDescending(x => x.Row.CreatedAt).Take(limit).ToListAsync(cancellationToken);
        return found.ConvertAll(x => Info(x.Row, x.Cluster));
    }

    /// <summary>What a token is for, whatever its state; null when there is none.</summary>
    public async Task<EnrollmentTokenRow?> FindAsync(string secret, CancellationToken cancellationToken)
    {
        var hash = TokenSecrets.Hash(secret);
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.EnrollmentTokens.AsNoTracking().SingleOrDefaultAsync(t => t.Hash == hash, cancellationToken);
    }

    /// <summary>The machines that it has enrolled stay. False: these clusters have no such token.</summary>
    /// <param name="clusters">Null: all clusters.</param>
    public async Task<bool> RevokeAsync(string by, Guid id, IReadOnlyList<string>? clusters, CancellationToken cancellationToken)
    {
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (await Named(db, clusters).SingleOrDefaultAsync(x => x.Row.Id == id, cancellationToken) is not { } found)
            return false;
        // It also expires, so that its expiry tells when it ceased to work.
        var revoked = await db.EnrollmentTokens.Where(t => t.Id == id && t.RevokedAt == null).ExecuteUpdateAsync(
            t => t.SetProperty(x => x.RevokedAt, now).SetProperty(x => x.ExpiresAt, x => x.ExpiresAt < now ? x.ExpiresAt : now),
            cancellationToken);
        if (revoked == 0)
            return true;
        await audit.AppendAsync(db, by, AuditAction.RevokeEnrollmentToken, found.Cluster, $"{id}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return true;
    }

    /// <summary>One statement decides the race: as many transactions succeed as the token has machines, one for each node.</summary>
    internal static async Task<bool> UseAsync(
        PortalDb db, EnrollmentTokenRow token, string node, DateTimeOffset now, CancellationToken cancellationToken) =>
        await db.Database.ExecuteSqlAsync(
            $"""
            UPDATE enrollment_tokens SET used_at = {now}, used_by = {node}, used_for = array_append(used_for, {node})
            WHERE id = {token.Id} AND expires_at > {now} AND revoked_at IS NULL
              AND (used_at IS NULL OR (cardinality(used_for) < machines AND {node} <> ALL (used_for)))
            """,
            cancellationToken) > 0;

    private static Sentence Reach(EnrollmentTokenRow row) => row switch
    {
        { Machines: { } machines } => $"{row.Id} for {machines} machines ({row.Kind}), until {row.ExpiresAt:u}",
        { Node: { } node } => $"for {node}, until {row.ExpiresAt:u}",
        _ => (Sentence)$"for any node, until {row.ExpiresAt:u}",
    };

    private static EnrollmentTokenInfo Info(EnrollmentTokenRow row, string cluster) =>
        new(row.Id, cluster, row.Node, row.Kind, row.CreatedAt, row.ExpiresAt, row.UsedAt, row.UsedBy)
        {
            Machines = row.Machines,
            UsedFor = row.UsedFor,
            RevokedAt = row.RevokedAt,
        };

    private static IQueryable<NamedToken> Named(PortalDb db, IReadOnlyList<string>? clusters) => db.EnrollmentTokens.AsNoTracking()
        .Select(t => new NamedToken
        {
            Row = t,
            Cluster = t.Adopts ?? db.Clusters.Where(c => c.Id == t.ClusterId).Select(c => c.Name).First(),
        })
        .Where(x => clusters == null || clusters.Contains(x.Cluster));

    private sealed class NamedToken
    {
        public required EnrollmentTokenRow Row { get; init; }

        public required string Cluster { get; init; }
    }
}
