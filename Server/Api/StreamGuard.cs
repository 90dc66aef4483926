using System.Security.Claims;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Api;

/// <summary>A stream is one request, however long it lasts: it is ended when its token is revoked or has expired, or its person's session is over.</summary>
public sealed class StreamGuard(RequestDelegate next, AccessCache access, TimeProvider time)
{
    /// <summary>The cache answers, not the database.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public async Task InvokeAsync(HttpContext http)
    {
        var isPage = http.Request.Path.StartsWithSegments("/_blazor", StringComparison.OrdinalIgnoreCase);
        var (user, streams) = (http.User, isPage || http.GetEndpoint()?.Metadata.GetMetadata<Streams>() is not null);
        var grace = isPage ? 1 : 0; // a page loses its rights by itself, and needs the connection to send the browser to the sign-in page
        var answering = next(http);
        while (streams && !answering.IsCompleted)
        {
            await answering.WaitAsync(Interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!answering.IsCompleted && !await IsGoodAsync(user, http.RequestAborted) && grace-- <= 0)
                http.Abort();
        }

        await answering;
    }

    private async Task<bool> IsGoodAsync(ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        try
        {
            return Callers.TokenIdOf(user) is { } token
                ? await access.TokenAsync(token, cancellationToken) is not null
                : await Sessions.FindAsync(user, access, time, cancellationToken) is not null;
        }
        catch (Exception e) when (e is OperationCanceledException || Database.IsAway(e))
        {
            return false; // nobody can vouch for it
        }
    }
}
