using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>What the database knows of an agent that can no longer sign in.</summary>
public sealed class RevokedAgents(IDbContextFactory<PortalDb> databases)
{
    /// <summary>Null for an agent that is enrolled, and for one that is unknown: a restored database lacks later enrolments.</summary>
    /// <param name="revisionHash">Of the revision that the agent holds.</param>
    /// <returns>With the number of that revision; null if it is not in this database's history.</returns>
    public async Task<(Guid Cluster, string Node, long? Revision)?> FindAsync(
        Guid agent, string revisionHash, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var row = await db.Agents.AsNoTracking().SingleOrDefaultAsync(a => a.Id == agent && a.RevokedAt != null, cancellationToken);
        if (row is null)
            return null;
        var number = await db.Revisions.Where(r => r.ClusterId == row.ClusterId && r.Hash == revisionHash)
            .MaxAsync(r => (long?)r.Number, cancellationToken);
        return (row.ClusterId, row.Node, number);
    }

    /// <summary>It was revoked when that left a node in service, and no other agent has taken its node's name since.</summary>
    public async Task<bool> IsSparedAsync(Guid agent, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Agents.FromSql($"SELECT agents.* FROM agents JOIN spared_agents USING (id, revoked_at)").AnyAsync(
            a => a.Id == agent && !db.Agents.Any(other => other.ClusterId == a.ClusterId && other.Node == a.Node
                && (other.RevokedAt == null || other.RevokedAt > a.RevokedAt)),
            cancellationToken);
    }
}
