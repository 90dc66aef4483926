using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Pages;

/// <summary>Who makes the call, and the calls for users, tokens and the audit log.</summary>
public sealed partial class Portal
{
    private (string? Cluster, string Name) _call;

    /// <value>With the role for this call.</value>
    private Actor Actor { get; set; } = new("", Rights.NoRole);

    /// <summary>A copy for one call: see <see cref="GuardedPortal"/>.</summary>
    public Portal For(Actor actor, string? cluster, string call)
    {
        var copy = (Portal)MemberwiseClone();
        (copy.Actor, copy._call) = (actor, (cluster, call));
        return copy;
    }

    public static Task<IReadOnlyList<T>> NothingAsync<T>() => Task.FromResult<IReadOnlyList<T>>([]);

    public async Task<Answer<T>> RefuseAsync<T>()
    {
        await refusals.RequestAsync(Actor.Name, _call.Cluster, _call.Name);
        return Answers.Not<T>(Codes.Forbidden, RightsRules.OutsideLimit);
    }

    [FiltersClusters]
    public Task<PortalUser?> WhoAmI() => Task.FromResult(Actor.Has(Roles.Viewer) ? Actor.ToUser() : null);

    public Task<IReadOnlyList<UserInfo>> Users(CancellationToken cancellationToken = default) =>
        ListAsync(() => access.UsersAsync(cancellationToken));

    public Task<Answer<UserInfo>> SaveUser(
        string name, Grant grant, string? password, string? etag, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => users.SaveAsync(actor, name, grant, password, etag, cancellationToken));

    public Task<Answer<bool>> DeleteUser(string name, string etag, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => users.DeleteAsync(actor, name, etag, cancellationToken));

    public Task<IReadOnlyList<TokenInfo>> Tokens(CancellationToken cancellationToken = default) =>
        ListAsync(() => access.TokensAsync(cancellationToken));

    public Task<Answer<CreatedToken>> CreateToken(string name, Grant grant, int days, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => users.CreateTokenAsync(actor, name, grant, days, cancellationToken));

    public Task<Answer<bool>> RevokeToken(Guid id, string etag, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => users.RevokeTokenAsync(actor, id, etag, cancellationToken));

    [FiltersClusters]
    public Task<IReadOnlyList<EnrollmentTokenInfo>> EnrollmentTokens(CancellationToken cancellationToken = default) =>
        ListAsync(() => enrolment.NewestAsync(Actor, cancellationToken));

    [FiltersClusters]
    public Task<Answer<bool>> RevokeEnrollmentToken(Guid id, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => enrolment.RevokeAsync(actor, id, cancellationToken));

    [FiltersClusters]
    public Task<IReadOnlyList<AuditEntry>> Audit(int limit, CancellationToken cancellationToken = default) => ListAsync(() =>
        audit.ReadAsync(Math.Clamp(limit, 1, 1_000), before: null, Actor.Rights.ClustersWith(Roles.Admin), cancellationToken));

    private async Task<Answer<T>> AsAsync<T>(string role, Func<Actor, Task<Answer<T>>> act)
    {
        var commits = CommitWatch.Begin();
        try
        {
            var answer = Actor.Has(role) ? await act(Actor) : Answers.Not<T>(Codes.Forbidden, $"This needs the role {role}.");
            if (answer.Error?.Code == Codes.Forbidden)
                await refusals.RequestAsync(Actor.Name, _call.Cluster, _call.Name);
            return answer;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            failures.Add(e);
            return new(default, Database.Explain(e, commits));
        }
    }

    /// <summary>What only an admin may list: nothing for anyone else.</summary>
    private Task<IReadOnlyList<T>> ListAsync<T>(Func<Task<IReadOnlyList<T>>> read) => Actor.Has(Roles.Admin) ? read() : NothingAsync<T>();
}
