using ClusterPortal.Server.Data;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server;

namespace ClusterPortal.Server.Access;

/// <summary>Checks the session of an open page every second. When it has ended, the page loses its rights and is reloaded.</summary>
public sealed class RevalidatingUser(ILoggerFactory loggers, AccessCache access, NavigationManager navigation, TimeProvider time)
    : RevalidatingServerAuthenticationStateProvider(loggers)
{
    /// <summary>A page that reconnects may bring another user's cookie, and still shows what the first user saw.</summary>
    private Guid? _firstSession;

    protected override TimeSpan RevalidationInterval => TimeSpan.FromSeconds(1);

    protected override async Task<bool> ValidateAuthenticationStateAsync(
        AuthenticationState authenticationState, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(authenticationState);
        var user = authenticationState.User;
        if (Sessions.IdOf(user) is not { } session)
            return true; // an API token, which StreamGuard watches
        try
        {
            if (session == (_firstSession ??= session) && await Sessions.FindAsync(user, access, time, cancellationToken) is not null)
                return true;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            return true; // unknown, so StreamGuard closes the connection
        }

        navigation.NavigateTo(navigation.Uri, forceLoad: true);
        return false;
    }
}
