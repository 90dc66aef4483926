using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>How sessions start and end: passwords, one-time links, single sign-on and sign-out.</summary>
public sealed partial class AccessStore
{
    /// <summary>A local name cannot contain a colon, so no name from an identity provider can be that of a local user.</summary>
    public const string ExternalPrefix = "sso:";

    /// <summary>Longer than any cookie lives.</summary>
    private static readonly TimeSpan KeepEndedSessions = TimeSpan.FromDays(8);

    private static readonly Account Nobody = new() { Role = "" };

    /// <summary>Null: the account is gone, or the session was signed out.</summary>
    public async Task<KnownAccount?> FindAsync(Guid id, Guid session, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Users.Where(u => u.Id == id && !db.EndedSessions.Any(s => s.Id == session))
            .Select(u => Known(u)).SingleOrDefaultAsync(cancellationToken);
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
        return Known(account);
    }

    /// <summary>A user's own change, which leaves their rights alone. Null: the current password is wrong, or they have none.</summary>
    public async Task<KnownAccount?> ChangePasswordAsync(string name, string current, string password, CancellationToken cancellationToken)
    {
        if (await CheckPasswordAsync(name, current, cancellationToken) is not { } known)
            return null;
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await LockAccountsAsync(db, cancellationToken);
        var account = await db.Users.SingleOrDefaultAsync(u => u.Id == known.Id && u.SecurityStamp == known.Stamp, cancellationToken);
        if (account is null)
            return null; // an admin has changed or deleted the user since the check
        await SetPasswordAsync(db, account, password, cancellationToken);
        var described = Describe(name, known.Rights);
        await audit.AppendAsync(db, name, AuditAction.ChangeUser, null, $"{described}, with a new password", "ok", cancellationToken);
        await CommitAsync(db, cancellationToken);
        return Known(account);
    }

    /// <summary>A link's secret. Whoever shows it first is signed in as that user, who is created with these rights if need be.</summary>
    public async Task<string> CreateLinkAsync(
        string by, string name, Rights rights, TimeSpan lifetime, CancellationToken cancellationToken)
    {
        var secret = TokenSecrets.New();
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        db.SignInLinks.Add(new SignInLinkRow
        {
            Id = Guid.NewGuid(),
            Hash = TokenSecrets.Hash(secret),
            Name = name,
            Role = rights.Everywhere,
            Grants = StoredRights.GrantsOf(rights),
            CreatedBy = by,
            ExpiresAt = time.GetUtcNow() + lifetime,
        });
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
        var open = db.SignInLinks.Where(l => l.Hash == hash && l.UsedAt == null && l.ExpiresAt > now);
        if (!await open.AnyAsync(cancellationToken))
            return null; // without taking the lock: anybody can send wrong links
        await using var transaction = await LockAccountsAsync(db, cancellationToken);
        if (await open.SingleOrDefaultAsync(cancellationToken) is not { } link)
            return null;
        var normalized = Normalize(link.Name);
        var account = await db.Users.SingleOrDefaultAsync(u => u.NormalizedUserName == normalized, cancellationToken)
            ?? AddAccount(db, link.Name, StoredRights.Read(link.Role, link.Grants));
        if (link.Grants is not null && (account.Grants, account.Role) != (link.Grants, link.Role))
            return null; // its maker meant it to be limited, and this user has other rights
        (link.UsedAt, account.LastSignIn) = (now, now);
        await audit.AppendAsync(db, link.Name, AuditAction.SignIn, null, $"with a one-time link", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return Known(account);
    }

    /// <summary>Creates or updates the account of a single sign-on user. Without any role it is deleted, and the result is null.</summary>
    /// <param name="externalId">The provider's issuer and subject. The account is found by this alone, never by its name.</param>
    public async Task<KnownAccount?> SignInExternalAsync(
        string externalId, string name, Rights rights, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await LockAccountsAsync(db, cancellationToken);
        var account = await db.Users.SingleOrDefaultAsync(u => u.ExternalId == externalId, cancellationToken);
        if (rights.Grants.Count == 0)
        {
            if (account is not null)
                await RemoveAsync(db, "portal", account, cancellationToken);
            return null;
        }

        if (account is null)
        {
            var normalized = Normalize(ExternalPrefix + name);
            var isTaken = await db.Users.AnyAsync(u => u.NormalizedUserName == normalized, cancellationToken);
            var suffix = isTaken ? ":" + Convert.ToHexStringLower(TokenSecrets.Hash(externalId)[..6]) : "";
            account = AddAccount(db, ExternalPrefix + name + suffix, rights);
            account.ExternalId = externalId;
        }

        if (await SetRightsAsync(db, account, rights, cancellationToken))
            await db.NotifyAsync(Notifications.Access, "changed", cancellationToken);
        account.LastSignIn = Microseconds.Truncate(time.GetUtcNow());
        await audit.AppendAsync(db, account.UserName!, AuditAction.SignIn, null,
            $"with single sign-on: {Describe(account.UserName!, rights)}", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return Known(account);
    }

    public async Task EndSessionAsync(string by, Guid session, CancellationToken cancellationToken)
    {
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await LockAccountsAsync(db, cancellationToken);
        var expired = now - KeepEndedSessions;
        await db.EndedSessions.Where(s => s.EndedAt < expired || s.Id == session).ExecuteDeleteAsync(cancellationToken);
        db.EndedSessions.Add(new() { Id = session, EndedAt = now });
        await audit.AppendAsync(db, by, AuditAction.SignOut, null, $"", "ok", cancellationToken);
        await CommitAsync(db, cancellationToken);
    }

    private static KnownAccount Known(Account u) => new(u.Id, u.UserName!, StoredRights.Read(u.Role, u.Grants), u.SecurityStamp!);
}
