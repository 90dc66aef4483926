using ClusterPortal.Server.Data;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.JSInterop;

namespace ClusterPortal.Server.Access;

/// <summary>Checks the session of an open page every second. When it has ended, the page loses its rights and is reloaded.</summary>
public sealed class RevalidatingUser(ILoggerFactory loggers, AccessCache access, IJSRuntime script, TimeProvider time)
    : RevalidatingServerAuthenticationStateProvider(loggers)
{
    /// <summary>A page that reconnects may bring another user's cookie, and still shows what the first user saw.</summary>
    private Guid? _firstSession;

    protected override TimeSpan RevalidationInterval => TimeSpan.FromSeconds(1);

    protected override async Task<bool> ValidateAuthenticationStateAsync(
        AuthenticationState authenticationState, CancellationToken cancellationToken)
    {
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

        _ = ReloadAsync(); // the rights end now, whether or not the browser answers
        return false;
    }

    /// <summary>NavigationManager would report a browser that has left, as after a sign-out, as an unhandled exception.</summary>
    private async Task ReloadAsync()
    {
        try
        {
            await script.InvokeVoidAsync("location.reload");
        }
        catch (Exception e) when (e is OperationCanceledException or JSDisconnectedException)
        {
            // The page is gone already.
        }
    }
}
