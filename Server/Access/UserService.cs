using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Access;

/// <summary>People and tokens, with the rules for their names, roles and lifetimes.</summary>
public sealed class UserService(AccessStore access, AccessCache cache, TimeProvider time)
{
    private const int MaxTokenDays = 3_650;

    /// <param name="etag">Of the person as it was read; null: there is none of that name yet.</param>
    /// <param name="grant">Without clusters, a user keeps theirs: a client that does not know of limits must not lift one.</param>
    public async Task<Answer<UserInfo>> SaveAsync(
        Actor actor, string name, Grant grant, string? password, string? etag, CancellationToken cancellationToken)
    {
        if (name.StartsWith(AccessStore.ExternalPrefix, StringComparison.OrdinalIgnoreCase))
        {
            return Answers.Invalid<UserInfo>("/name", "single-sign-on",
                $"A single sign-on user gets roles from their groups. Change the groups at the identity provider.");
        }

        if (!AccountNames.IsGood(name))
            return Answers.Invalid<UserInfo>("/name", "bad-name", AccountNames.Rule);
        var rights = RightsRules.Parse(grant.Role, grant.Clusters);
        if (rights.Error is { } error)
            return new(default, error);
        if (password is not null && !AccountNames.IsGoodPassword(password))
            return Answers.Invalid<UserInfo>("/password", "bad-password", AccountNames.PasswordRule);
        var saved = await access.SaveUserAsync(actor.Name, name, rights.Value!, grant.Clusters is null, password, etag, cancellationToken);
        cache.Forget();
        return saved;
    }

    public async Task<Answer<bool>> DeleteAsync(Actor actor, string name, string etag, CancellationToken cancellationToken)
    {
        var deleted = await access.DeleteUserAsync(actor.Name, name, etag, cancellationToken);
        cache.Forget();
        return deleted;
    }

    /// <param name="days">0: it does not expire.</param>
    public async Task<Answer<CreatedToken>> CreateTokenAsync(
        Actor actor, string name, Grant grant, int days, CancellationToken cancellationToken)
    {
        if (!AccountNames.IsGood(name))
            return Answers.Invalid<CreatedToken>("/name", "bad-name", AccountNames.Rule);
        var rights = RightsRules.Parse(grant.Role, grant.Clusters);
        if (rights.Error is { } error)
            return new(default, error);
        if (days is < 0 or > MaxTokenDays)
            return Answers.Invalid<CreatedToken>("/days", "out-of-range",
                $"A token is valid for 1 to {MaxTokenDays} days, or forever with 0.");
        return Answers.Ok(await access.CreateTokenAsync(
            actor.Name, name, rights.Value!, days == 0 ? null : time.GetUtcNow().AddDays(days), slot: null, replaces: null,
            cancellationToken));
    }

    public async Task<Answer<bool>> RevokeTokenAsync(Actor actor, Guid id, string etag, CancellationToken cancellationToken)
    {
        var revoked = await access.RevokeTokenAsync(actor.Name, id, etag, cancellationToken);
        cache.Forget();
        return revoked;
    }
}
