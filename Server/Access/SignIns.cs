using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Authentication;

namespace ClusterPortal.Server.Access;

/// <summary>Starts and ends sessions, for the REST API and the dashboard's forms alike.</summary>
public sealed class SignIns(AccessStore store, AccessCache cache, SignInGuard guard, Refusals refusals, AuditLog audit)
{
    public async Task<SignInOutcome> WithPasswordAsync(HttpContext http, string name, string password)
    {
        if (!guard.MayTry(name, Callers.AddressOf(http)))
        {
            guard.Failed();
            return SignInOutcome.TooManyTries;
        }

        if (await store.CheckPasswordAsync(name, password, http.RequestAborted) is not { } account)
        {
            await RefuseAsync(name, $"with a password");
            return SignInOutcome.Wrong;
        }

        await audit.WriteAsync(account.Name, AuditAction.SignIn, null, $"with a password", "ok", http.RequestAborted);
        await Sessions.StartAsync(http, account);
        return SignInOutcome.SignedIn;
    }

    /// <summary>
    /// Ends all of the user's sessions and starts a new one for this browser. A wrong current password counts as a failed sign-in, so
    /// that an open session is no way to guess it.
    /// </summary>
    public async Task<SignInOutcome> ChangePasswordAsync(HttpContext http, string current, string password)
    {
        if (Sessions.IdOf(http.User) is null || http.User.Identity?.Name is not { } name)
            return SignInOutcome.Wrong; // an API token, which may have a user's name
        if (!guard.MayTry(name, Callers.AddressOf(http)))
        {
            guard.Failed();
            return SignInOutcome.TooManyTries;
        }

        if (await store.ChangePasswordAsync(name, current, password, http.RequestAborted) is not { } account)
        {
            await RefuseAsync(name, $"with a password");
            return SignInOutcome.Wrong;
        }

        cache.Forget();
        await Sessions.StartAsync(http, account);
        return SignInOutcome.SignedIn;
    }

    public async Task<bool> WithLinkAsync(HttpContext http, string secret)
    {
        if (await store.UseLinkAsync(secret, http.RequestAborted) is not { } account)
        {
            await RefuseAsync("", $"with a one-time link");
            return false;
        }

        await Sessions.StartAsync(http, account);
        return true;
    }

    /// <summary>False: the user's groups give no role.</summary>
    public async Task<bool> WithProviderAsync(HttpContext http, string externalId, string name, Rights rights, DateTimeOffset until)
    {
        var account = await store.SignInExternalAsync(externalId, name, rights, http.RequestAborted);
        if (account is null)
            await RefuseAsync(AccessStore.ExternalPrefix + name, $"with single sign-on, but in no group that has a role");
        else
            await Sessions.StartAsync(http, account, until);
        return account is not null;
    }

    /// <summary>Ends the session on every replica, so a copy of its cookie is useless.</summary>
    public async Task SignOutAsync(HttpContext http)
    {
        // Registered first, so that the browser loses its cookie even if the database fails and the answer is an error.
        http.Response.OnStarting(() => http.SignOutAsync(Sessions.SchemeName));
        if (Sessions.IdOf(http.User) is not { } session)
            return;
        await store.EndSessionAsync(http.User.Identity!.Name!, session, CancellationToken.None);
        cache.Forget();
    }

    public Task RefuseAsync(string name, Sentence how)
    {
        guard.Failed();
        return refusals.SignInAsync(name, how);
    }
}
