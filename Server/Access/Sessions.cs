using System.Globalization;
using System.Security.Claims;
using ClusterPortal.Server.Data;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;

namespace ClusterPortal.Server.Access;

/// <summary>
/// Users' sessions: a sealed cookie that is checked against the database, so that sign-out, a new role or a new password ends it.
/// </summary>
public static class Sessions
{
    public const string SchemeName = CookieAuthenticationDefaults.AuthenticationScheme;

    private const string Stamp = "stamp";
    private const string Session = "session";
    private const string Until = "until";
    private const string Address = "address";

    /// <param name="until">When it ends at the latest. Null: each use extends it.</param>
    public static Task StartAsync(HttpContext http, KnownAccount account, DateTimeOffset? until = null)
    {
        // The clusters are added at each request: a long list would not fit into a cookie.
        var identity = new ClaimsIdentity(
            [
                new(ClaimTypes.NameIdentifier, account.Id.ToString("D")),
                new(ClaimTypes.Name, account.Name),
                new(ClaimTypes.Role, account.Rights.Everywhere),
                new(Stamp, account.Stamp),
                new(Session, Guid.NewGuid().ToString("D")),
            ], SchemeName);
        if (until is { } end)
            identity.AddClaim(new(Until, end.ToString("O", CultureInfo.InvariantCulture)));
        return http.SignInAsync(SchemeName, new(identity), new() { ExpiresUtc = until, AllowRefresh = until is null });
    }

    /// <summary>Null: no session.</summary>
    public static Guid? IdOf(ClaimsPrincipal user)
    {
        return user.Identity?.AuthenticationType == SchemeName
            && Guid.TryParse(user.FindFirstValue(Session), out var id) ? id : null;
    }

    /// <summary>The client's address, for a dashboard page, which has no request.</summary>
    public static string? AddressOf(ClaimsPrincipal user) => user.FindFirstValue(Address);

    /// <summary>The session's account; null when the session has ended.</summary>
    public static async Task<KnownAccount?> FindAsync(
        ClaimsPrincipal user, AccessCache access, TimeProvider time, CancellationToken cancellationToken)
    {
        return IdOf(user) is { } session
            && (user.FindFirstValue(Until) is not { } until
                || DateTimeOffset.Parse(until, CultureInfo.InvariantCulture) > time.GetUtcNow())
            && Guid.TryParse(user.FindFirstValue(ClaimTypes.NameIdentifier), out var id)
            && await access.AccountAsync(id, session, cancellationToken) is { } account
            && account.Rights.Everywhere == user.FindFirstValue(ClaimTypes.Role)
            && account.Stamp == user.FindFirstValue(Stamp) ? account : null;
    }

    public static void Configure(CookieAuthenticationOptions options)
    {
        options.Cookie.Name = "clusterportal";
        options.Cookie.HttpOnly = true;
        options.Cookie.SameSite = SameSiteMode.Lax;
        options.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        options.ExpireTimeSpan = TimeSpan.FromHours(12);
        options.SlidingExpiration = true;
        options.LoginPath = "/sign-in";
        options.AccessDeniedPath = "/sign-in";
        options.ReturnUrlParameter = "returnTo";
        options.Events.OnRedirectToLogin = context => Answer(context, StatusCodes.Status401Unauthorized);
        options.Events.OnRedirectToAccessDenied = context => Answer(context, StatusCodes.Status403Forbidden);
        options.Events.OnValidatePrincipal = ValidateAsync;
    }

    private static async Task ValidateAsync(CookieValidatePrincipalContext context)
    {
        var (http, user) = (context.HttpContext, context.Principal!);
        var (access, time) =
            (http.RequestServices.GetRequiredService<AccessCache>(), http.RequestServices.GetRequiredService<TimeProvider>());
        if (await FindAsync(user, access, time, http.RequestAborted) is not { } account)
        {
            context.RejectPrincipal();
            await http.SignOutAsync(SchemeName);
            return;
        }

        context.ReplacePrincipal(new(new ClaimsIdentity(
            [
                .. Actor.ClaimsOf(account.Id, account.Name, account.Rights),
                .. user.FindAll(claim => claim.Type is Stamp or Session or Until),
                new(Address, Callers.AddressOf(http)),
            ], SchemeName)));
    }

    /// <summary>Pages are sent to the sign-in page; programs get a status and, with it, a problem.</summary>
    private static Task Answer(RedirectContext<CookieAuthenticationOptions> context, int status)
    {
        var request = context.Request;
        if (HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal) && !request.Path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase) && status == StatusCodes.Status401Unauthorized)
            context.Response.Redirect("/sign-in" + QueryString.Create("returnTo", request.Path + request.QueryString));
        else
            context.Response.StatusCode = status;
        return Task.CompletedTask;
    }
}
