using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace ClusterPortal.Server.Data;

/// <summary>An API token as it is checked.</summary>
public sealed record KnownToken(Guid Id, string Name, Rights Rights, byte[] Hash, DateTimeOffset? ExpiresAt);

/// <summary>An account as a session is checked against it.</summary>
public sealed record KnownAccount(Guid Id, string Name, Rights Rights, string Stamp);

/// <summary>People, API tokens and sign-in links.</summary>
public sealed partial class AccessStore(
    IDbContextFactory<PortalDb> databases, IPasswordHasher<Account> passwords, AuditLog audit, TimeProvider time)
{
    /// <summary>Any number will do, as long as nothing else in this database takes the same lock.</summary>
    private const long AccountsLock = 0x616363657373;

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

    /// <summary>Adds a user, or changes the rights or password of one. Their sessions end when either changes.</summary>
    /// <param name="keepClusters">An existing user gets the role of <paramref name="rights"/> in the clusters they have.</param>
    /// <param name="etag">Null: there is none of that name yet.</param>
    public async Task<Answer<UserInfo>> SaveUserAsync(
        string by, string name, Rights rights, bool keepClusters, string? password, string? etag, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await LockAccountsAsync(db, cancellationToken);
        var normalized = Normalize(name);
        var account = await db.Users.SingleOrDefaultAsync(u => u.NormalizedUserName == normalized, cancellationToken);
        if ((account is null ? null : Info(account).ETag) != etag)
            return Stale<UserInfo>(name);
        if (account is not null && keepClusters)
            rights = new(rights.Highest.Role, Info(account).Clusters);
        if (rights.Everywhere != Roles.Admin && await IsLastAdminAsync(db, normalized, cancellationToken))
            return LastAdmin<UserInfo>(name);
        if (account is null && password is null)
            return Answers.Not<UserInfo>(Codes.Invalid, $"A new user needs a password.",
                [ValidationProblem.Of("/password", "missing", $"A new user needs a password.")]);
        var what = account is null ? AuditAction.CreateUser : AuditAction.ChangeUser;
        account ??= AddAccount(db, name, rights);
        await SetRightsAsync(db, account, rights, cancellationToken);
        if (password is not null)
            await SetPasswordAsync(db, account, password, cancellationToken);
        var described = Describe(name, rights);
        await audit.AppendAsync(
            db, by, what, null, password is null ? (Sentence)$"{described}" : $"{described}, with a new password", "ok",
            cancellationToken);
        await CommitAsync(db, cancellationToken);
        return Answers.Ok(Info(account));
    }

    public async Task<Answer<bool>> DeleteUserAsync(string by, string name, string etag, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await LockAccountsAsync(db, cancellationToken);
        var normalized = Normalize(name);
        if (await db.Users.SingleOrDefaultAsync(u => u.NormalizedUserName == normalized, cancellationToken) is not { } account)
            return Answers.Not<bool>(Codes.NotFound, $"There is no user \"{name}\".");
        if (Info(account).ETag != etag)
            return Stale<bool>(name);
        if (await IsLastAdminAsync(db, normalized, cancellationToken))
            return LastAdmin<bool>(name);
        await RemoveAsync(db, by, account, cancellationToken);
        return Answers.Ok(true);
    }

    /// <summary>Commits. Links for the user go too, and links by the user, who may have kept them.</summary>
    private async Task RemoveAsync(PortalDb db, string by, Account account, CancellationToken cancellationToken)
    {
        var name = account.UserName!;
        db.Users.Remove(account);
        await db.SignInLinks.Where(l => EF.Functions.ILike(l.Name, Literal(name), "\\") || l.CreatedBy == name)
            .ExecuteDeleteAsync(cancellationToken);
        await audit.AppendAsync(db, by, AuditAction.DeleteUser, null, $"{name}", "ok", cancellationToken);
        await CommitAsync(db, cancellationToken);
    }

    /// <summary>A new password ends the sessions of an existing user, and voids the sign-in links for them.</summary>
    private async Task SetPasswordAsync(PortalDb db, Account account, string password, CancellationToken cancellationToken)
    {
        var pattern = Literal(account.UserName!);
        if (db.Entry(account).State != EntityState.Added)
            await db.SignInLinks.Where(l => EF.Functions.ILike(l.Name, pattern, "\\")).ExecuteDeleteAsync(cancellationToken);
        (account.PasswordHash, account.SecurityStamp) = (passwords.HashPassword(account, password), NewStamp());
    }

    /// <summary>Other rights end the user's sessions and void the links that they made. False: nothing changes.</summary>
    private static async Task<bool> SetRightsAsync(PortalDb db, Account account, Rights rights, CancellationToken cancellationToken)
    {
        var (role, grants) = (rights.Everywhere, StoredRights.GrantsOf(rights));
        if (account.Role == role && account.Grants == grants)
            return false;
        (account.Role, account.Grants, account.SecurityStamp) = (role, grants, NewStamp());
        await db.SignInLinks.Where(l => l.CreatedBy == account.UserName).ExecuteDeleteAsync(cancellationToken);
        return true;
    }

    /// <summary>Accounts change one at a time: of two admins who remove each other, the second is refused.</summary>
    private static async Task<IDbContextTransaction> LockAccountsAsync(PortalDb db, CancellationToken cancellationToken)
    {
        var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync($"SELECT pg_advisory_xact_lock({AccountsLock})", cancellationToken);
        return transaction;
    }

    /// <summary>Every replica then forgets what it has cached.</summary>
    private static async Task CommitAsync(PortalDb db, CancellationToken cancellationToken)
    {
        await db.SaveChangesAsync(cancellationToken);
        await db.NotifyAsync(Notifications.Access, "changed", cancellationToken);
        await db.Database.CommitTransactionAsync(cancellationToken);
    }

    /// <summary>The stamp changes with the rights and the password, and is nobody's business: a part of its hash says as much.</summary>
    private static UserInfo Info(Account u)
    {
        var rights = StoredRights.Read(u.Role, u.Grants);
        return new(u.UserName!, rights.Highest.Role, u.CreatedAt, u.LastSignIn, ETagOf(u.SecurityStamp!))
        {
            Clusters = rights.Highest.Clusters,
            OtherRoles = rights.Others,
        };
    }

    private static string ETagOf(string stamp) => $"\"{Convert.ToHexStringLower(TokenSecrets.Hash(stamp)[..6])}\"";

    private static Answer<T> Stale<T>(string name) => Answers.Not<T>(Codes.PreconditionFailed, $"Someone else has changed \"{name}\" since you read it. Reload it and repeat your change.");

    private static Sentence Describe(string name, Rights rights)
    {
        Sentence role = rights.Highest.Role switch
        {
            Roles.Admin => (Sentence)$"{name} as administrator",
            Roles.Operator => $"{name} as operator",
            _ => $"{name} as viewer",
        };
        return rights.Highest.Clusters is { } clusters ? (Sentence)$"{role}, limited to {string.Join(", ", clusters)}" : role;
    }

    private static string Normalize(string name) => name.ToUpperInvariant();

    /// <summary>As a LIKE pattern. The underscore is the only wildcard that a name can contain.</summary>
    private static string Literal(string name) => name.Replace("_", "\\_", StringComparison.Ordinal);

    private static string NewStamp() => Guid.NewGuid().ToString("N");

    private static Answer<T> LastAdmin<T>(string name) => Answers.Not<T>(Codes.Conflict, $"\"{name}\" is the only admin. Create another admin first.");

    /// <summary>Admins of only some clusters do not count: they cannot manage users.</summary>
    private static async Task<bool> IsLastAdminAsync(PortalDb db, string normalized, CancellationToken cancellationToken) =>
        await db.Users.Where(u => u.Role == Roles.Admin).Select(u => u.NormalizedUserName).Take(2).ToListAsync(cancellationToken)
            is [var only] && only == normalized;

    private Account AddAccount(PortalDb db, string name, Rights rights) => db.Users.Add(new()
    {
        Id = Guid.NewGuid(),
        UserName = name,
        NormalizedUserName = Normalize(name),
        Role = rights.Everywhere,
        Grants = StoredRights.GrantsOf(rights),
        SecurityStamp = NewStamp(),
        CreatedAt = Microseconds.Truncate(time.GetUtcNow()),
    }).Entity;
}
