using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>API tokens.</summary>
public sealed partial class AccessStore
{
    public async Task<IReadOnlyList<TokenInfo>> TokensAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.ApiTokens.OrderBy(t => t.Name).ThenBy(t => t.CreatedAt).Select(t => Info(t)).ToListAsync(cancellationToken);
    }

    public async Task<TokenInfo?> TokenAsync(Guid id, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.ApiTokens.Where(t => t.Id == id).Select(t => Info(t)).SingleOrDefaultAsync(cancellationToken);
    }

    public async Task<KnownToken?> FindTokenAsync(Guid id, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.ApiTokens.Where(t => t.Id == id)
            .Select(t => new KnownToken(t.Id, t.Name, StoredRights.Read(t.Role, t.Grants), t.Hash, t.ExpiresAt))
            .SingleOrDefaultAsync(cancellationToken);
    }

    public async Task TouchTokenAsync(Guid id, CancellationToken cancellationToken)
    {
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.ApiTokens.Where(t => t.Id == id).ExecuteUpdateAsync(t => t.SetProperty(x => x.LastUsed, now), cancellationToken);
    }

    /// <param name="slot">Older tokens of this slot are revoked. Null: none.</param>
    /// <param name="replaces">This token is revoked too.</param>
    public async Task<CreatedToken> CreateTokenAsync(
        string by, string name, Rights rights, DateTimeOffset? expiresAt, string? slot, Guid? replaces,
        CancellationToken cancellationToken)
    {
        var secret = TokenSecrets.New();
        var row = new ApiTokenRow
        {
            Id = Guid.NewGuid(),
            Name = name,
            Role = rights.Everywhere,
            Grants = StoredRights.GrantsOf(rights),
            Slot = slot,
            Hash = TokenSecrets.Hash(secret),
            CreatedAt = Microseconds.Truncate(time.GetUtcNow()),
            ExpiresAt = expiresAt,
        };
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (slot is not null)
            await db.ApiTokens.Where(t => t.Name == name && (t.Slot == slot || t.Id == replaces)).ExecuteDeleteAsync(cancellationToken);
        db.ApiTokens.Add(row);
        await audit.AppendAsync(db, by, AuditAction.CreateToken, null, Describe($"{name} ({row.Id})", rights), "ok", cancellationToken);
        await CommitAsync(db, cancellationToken);
        return new(Info(row), ApiTokenText.Of(row.Id, secret));
    }

    public async Task<Answer<bool>> RevokeTokenAsync(string by, Guid id, string etag, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (await db.ApiTokens.SingleOrDefaultAsync(t => t.Id == id, cancellationToken) is not { } row)
            return Answers.Not<bool>(Codes.NotFound, $"There is no token {id}.");
        if (Info(row).ETag != etag)
            return Stale<bool>(row.Name);
        db.ApiTokens.Remove(row);
        await audit.AppendAsync(db, by, AuditAction.RevokeToken, null, $"{row.Name} ({row.Id})", "ok", cancellationToken);
        await CommitAsync(db, cancellationToken);
        return Answers.Ok(true);
    }

    private static TokenInfo Info(ApiTokenRow t)
    {
        var grant = StoredRights.Read(t.Role, t.Grants).Highest;
        return new(t.Id, t.Name, grant.Role, t.CreatedAt, t.ExpiresAt, t.LastUsed, ETagOf(t.Id.ToString("N")))
        {
            Clusters = grant.Clusters,
        };
    }
}
