using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>An API token as it is checked.</summary>
public sealed record KnownToken(Guid Id, string Name, string Role, byte[] Hash, DateTimeOffset? ExpiresAt);

/// <summary>An account as a session is checked against it.</summary>
public sealed record KnownAccount(Guid Id, string Name, string Role, string Stamp);

/// <summary>People, API tokens and sign-in links.</summary>
public sealed class AccessStore(IDbContextFactory<PortalDb> databases, IPasswordHasher<Account> passwords, AuditLog audit, TimeProvider time)
{
    public async Task<bool> AnyAccountAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Users.AnyAsync(cancellationToken);
    }

    public async Task<IReadOnlyList<UserInfo>> UsersAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Users.OrderBy(u => u.UserName).Select(u => Info(u)).ToListAsync(cancellationToken);
    }

    public async Task<UserInfo?> UserAsync(string name, CancellationToken cancellationToken)
    {
        var normalized = Normalize(name);
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Users.Where(u => u.NormalizedUserName == normalized).Select(u => Info(u)).SingleOrDefaultAsync(cancellationToken);
    }

    public async Task<KnownAccount?> FindAsync(Guid id, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Users.Where(u => u.Id == id).Select(u => new KnownAccount(u.Id, u.UserName!, u.Role, u.SecurityStamp!)).SingleOrDefaultAsync(cancellationToken);
    }

    /// <summary>The account with that name and password; null when one of them is wrong. Takes as long either way.</summary>
    public async Task<KnownAccount?> CheckPasswordAsync(string name, string password, CancellationToken cancellationToken)
    {
        var normalized = Normalize(name);
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var account = await db.Users.SingleOrDefaultAsync(u => u.NormalizedUserName == normalized, cancellationToken);
        if (account?.PasswordHash is not { } hash)
        {
            passwords.HashPassword(Nobody, password);
            return null;
        }

        if (passwords.VerifyHashedPassword(account, hash, password) == PasswordVerificationResult.Failed)
            return null;
        account.LastSignIn = Microseconds.Truncate(time.GetUtcNow());
        await db.SaveChangesAsync(cancellationToken);
        return new(account.Id, account.UserName!, account.Role, account.SecurityStamp!);
    }

    /// <summary>Adds a person, or changes the role or password of one. Their sessions end when either changes.</summary>
    /// <param name="etag">Null: there is none of that name yet.</param>
    public async Task<Answer<UserInfo>> SaveUserAsync(string by, string name, string role, string? password, string? etag, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var normalized = Normalize(name);
        var isLastAdmin = role != Roles.Admin && await IsLastAdminAsync(db, normalized, cancellationToken);
        var account = await db.Users.FromSql($"SELECT * FROM accounts WHERE normalized_user_name = {normalized} FOR UPDATE").SingleOrDefaultAsync(cancellationToken);
        if ((account is null ? null : Info(account).ETag) != etag)
            return Stale<UserInfo>(name);
        if (isLastAdmin)
            return LastAdmin<UserInfo>(name);
        var what = account is null ? AuditAction.CreateUser : AuditAction.ChangeUser;
        if (account is null)
        {
            if (password is null)
                return Answers.Not<UserInfo>(Codes.Invalid, $"A new person needs a password.", [ValidationProblem.Of("/password", "missing", $"A new person needs a password.")]);
            account = NewAccount(name, role);
            db.Users.Add(account);
        }

        if (account.Role != role || password is not null)
            account.SecurityStamp = Guid.NewGuid().ToString("N");
        account.Role = role;
        if (password is not null)
            account.PasswordHash = passwords.HashPassword(account, password);
        await audit.AppendAsync(db, by, what, null, password is null ? (Sentence)$"{WithRole(name, role)}" : $"{WithRole(name, role)}, with a new password", "ok", cancellationToken);
        try
        {
            await db.SaveChangesAsync(cancellationToken);
        }
        catch (DbUpdateException e) when (e.InnerException is PostgresException { SqlState: PostgresErrorCodes.UniqueViolation })
        {
            return Stale<UserInfo>(name); // somebody adds the same one
        }

        await db.NotifyAsync(Notifications.Access, "accounts", cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return Answers.Ok(Info(account));
    }

    public async Task<Answer<bool>> DeleteUserAsync(string by, string name, string etag, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var normalized = Normalize(name);
        var isLastAdmin = await IsLastAdminAsync(db, normalized, cancellationToken);
        if (await db.Users.FromSql($"SELECT * FROM accounts WHERE normalized_user_name = {normalized} FOR UPDATE").SingleOrDefaultAsync(cancellationToken) is not { } account)
            return Answers.Not<bool>(Codes.NotFound, $"There is no user \"{name}\".");
        if (Info(account).ETag != etag)
            return Stale<bool>(name);
        if (isLastAdmin)
            return LastAdmin<bool>(name);
        db.Users.Remove(account);
        await audit.AppendAsync(db, by, AuditAction.DeleteUser, null, $"{name}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Access, "accounts", cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return Answers.Ok(true);
    }

    /// <summary>A link's secret. Whoever shows it first is signed in as that person, who is made if need be.</summary>
    public async Task<string> CreateLinkAsync(string by, string name, string role, TimeSpan lifetime, CancellationToken cancellationToken)
    {
        var secret = TokenSecrets.New();
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        db.SignInLinks.Add(new SignInLinkRow { Id = Guid.NewGuid(), Hash = TokenSecrets.Hash(secret), Name = name, Role = role, ExpiresAt = time.GetUtcNow() + lifetime });
        await audit.AppendAsync(db, by, AuditAction.CreateSignInLink, null, $"{name}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return secret;
    }

    /// <summary>Uses up a link; null when it is unknown, used or has run out.</summary>
    public async Task<KnownAccount?> UseLinkAsync(string secret, CancellationToken cancellationToken)
    {
        var hash = TokenSecrets.Hash(secret);
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var used = await db.SignInLinks.Where(l => l.Hash == hash && l.UsedAt == null && l.ExpiresAt > now)
            .ExecuteUpdateAsync(l => l.SetProperty(x => x.UsedAt, now), cancellationToken);
        if (used == 0)
            return null;
        var link = await db.SignInLinks.AsNoTracking().SingleAsync(l => l.Hash == hash, cancellationToken);
        var normalized = Normalize(link.Name);
        var account = await db.Users.SingleOrDefaultAsync(u => u.NormalizedUserName == normalized, cancellationToken);
        if (account is null)
        {
            account = NewAccount(link.Name, link.Role);
            db.Users.Add(account);
        }

        account.LastSignIn = now;
        await audit.AppendAsync(db, link.Name, AuditAction.SignIn, null, $"with a one-time link", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return new(account.Id, account.UserName!, account.Role, account.SecurityStamp!);
    }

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
        return await db.ApiTokens.Where(t => t.Id == id).Select(t => new KnownToken(t.Id, t.Name, t.Role, t.Hash, t.ExpiresAt)).SingleOrDefaultAsync(cancellationToken);
    }

    public async Task TouchTokenAsync(Guid id, CancellationToken cancellationToken)
    {
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.ApiTokens.Where(t => t.Id == id).ExecuteUpdateAsync(t => t.SetProperty(x => x.LastUsed, now), cancellationToken);
    }

    /// <param name="replace">An older token of that name is revoked.</param>
    public async Task<CreatedToken> CreateTokenAsync(string by, string name, string role, DateTimeOffset? expiresAt, bool replace, CancellationToken cancellationToken)
    {
        var secret = TokenSecrets.New();
        var row = new ApiTokenRow { Id = Guid.NewGuid(), Name = name, Role = role, Hash = TokenSecrets.Hash(secret), CreatedAt = Microseconds.Truncate(time.GetUtcNow()), ExpiresAt = expiresAt };
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (replace)
            await db.ApiTokens.Where(t => t.Name == name).ExecuteDeleteAsync(cancellationToken);
        db.ApiTokens.Add(row);
        await audit.AppendAsync(db, by, AuditAction.CreateToken, null, WithRole(name, role), "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Access, "tokens", cancellationToken);
        await transaction.CommitAsync(cancellationToken);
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
        await audit.AppendAsync(db, by, AuditAction.RevokeToken, null, $"{row.Name}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Access, "tokens", cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return Answers.Ok(true);
    }

    /// <summary>The stamp changes with the role and the password, and is nobody's business: a part of its hash says as much.</summary>
    private static UserInfo Info(Account u) => new(u.UserName!, u.Role, u.CreatedAt, u.LastSignIn, ETagOf(u.SecurityStamp!));

    private static TokenInfo Info(ApiTokenRow t) => new(t.Id, t.Name, t.Role, t.CreatedAt, t.ExpiresAt, t.LastUsed, ETagOf(t.Id.ToString("N")));

    private static string ETagOf(string stamp) => $"\"{Convert.ToHexStringLower(TokenSecrets.Hash(stamp)[..6])}\"";

    private static Answer<T> Stale<T>(string name) => Answers.Not<T>(Codes.PreconditionFailed, $"Someone else has changed \"{name}\" since you read it. Reload it and repeat your change.");

    private static readonly Account Nobody = new() { Role = "" };

    private static Sentence WithRole(string name, string role) => role switch
    {
        Roles.Admin => (Sentence)$"{name} as administrator",
        Roles.Operator => $"{name} as operator",
        _ => $"{name} as viewer",
    };

    private static string Normalize(string name) => name.ToUpperInvariant();

    private static Answer<T> LastAdmin<T>(string name) => Answers.Not<T>(Codes.Conflict, $"\"{name}\" is the only admin: make another one first.");

    /// <summary>Until the transaction ends nobody else changes who is an admin: of two who would remove each other the second is refused.</summary>
    private static async Task<bool> IsLastAdminAsync(PortalDb db, string normalized, CancellationToken cancellationToken) =>
        await db.Users.FromSql($"SELECT * FROM accounts WHERE role = {Roles.Admin} ORDER BY id FOR UPDATE").AsNoTracking().ToListAsync(cancellationToken) is [var only] && only.NormalizedUserName == normalized;

    private Account NewAccount(string name, string role) => new()
    {
        Id = Guid.NewGuid(),
        UserName = name,
        NormalizedUserName = Normalize(name),
        Role = role,
        SecurityStamp = Guid.NewGuid().ToString("N"),
        CreatedAt = Microseconds.Truncate(time.GetUtcNow()),
    };
}
