using System.Security.Claims;
using System.Text.Json;
using ClusterPortal.Server.Data;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace ClusterPortal.Server.Access;

/// <summary>
/// OpenID Connect with the authorization code flow and PKCE. The state of a sign-in travels with the browser, encrypted with the keys that
/// all replicas share, so any replica can finish it.
/// </summary>
public sealed partial class SingleSignOn(OidcSettings settings, SignIns signIns, TimeProvider time, ILogger<SingleSignOn> log)
    : OpenIdConnectEvents
{
    public const string SchemeName = "oidc";

    private const string IssuerItem = "issuer";
    private const int MaxName = 64;

    private static readonly TimeSpan ProviderTimeout = TimeSpan.FromSeconds(30);

    public static void Configure(OpenIdConnectOptions options, OidcSettings settings)
    {
        (options.Authority, options.ClientId, options.ClientSecret) = (settings.Authority, settings.ClientId, settings.ClientSecret);
        options.RequireHttpsMetadata = new Uri(settings.Authority).Scheme == Uri.UriSchemeHttps; // http is accepted only on loopback
        options.BackchannelTimeout = ProviderTimeout;
        options.CallbackPath = "/account/sso/callback";
        (options.RemoteSignOutPath, options.SignedOutCallbackPath) = (PathString.Empty, PathString.Empty);
        options.SignInScheme = Sessions.SchemeName;
        options.EventsType = typeof(SingleSignOn);
        options.ResponseType = OpenIdConnectResponseType.Code;
        options.ResponseMode = OpenIdConnectResponseMode.Query; // a GET, which carries SameSite=Lax cookies
        foreach (var cookie in (CookieBuilder[])[options.NonceCookie, options.CorrelationCookie])
            (cookie.SameSite, cookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);
        options.Scope.Clear();
        foreach (var scope in settings.Scopes.Prepend(OpenIdConnectScope.OpenId))
            options.Scope.Add(scope);
        options.MapInboundClaims = false;
        options.GetClaimsFromUserInfoEndpoint = true; // many providers keep names and groups out of the ID token
        options.ClaimActions.MapJsonKey(settings.GroupsClaim, settings.GroupsClaim);
        options.ClaimActions.MapJsonKey(settings.NameClaim, settings.NameClaim);
        // MapJsonKey skips objects.
        options.ClaimActions.MapCustomJson("_claim_names", user => user.TryGetProperty("_claim_names", out var names) ? $"{names}" : null);
    }

    /// <summary>Sends the browser to the provider. False: that is not possible now, and the log says why.</summary>
    public async Task<bool> StartAsync(HttpContext http, string returnTo)
    {
        if (!settings.IsOn)
            return false;
        try
        {
            await http.ChallengeAsync(SchemeName, new AuthenticationProperties { RedirectUri = returnTo });
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or HttpRequestException or OperationCanceledException or JsonException
            or OpenIdConnectProtocolException)
        {
            Failed(log, settings.Authority, e.Message);
            return false;
        }
    }

    public override Task TokenValidated(TokenValidatedContext context)
    {
        context.Properties!.Items[IssuerItem] = context.SecurityToken.Issuer;
        return Task.CompletedTask;
    }

    public override async Task TicketReceived(TicketReceivedContext context)
    {
        context.HandleResponse(); // the cookie is that of the portal's own account, not the provider's claims
        AuditOrigin.Current = new(Who: null, Callers.AddressOf(context.HttpContext), TokenId: null);
        var user = context.Principal!;
        var subject = user.FindFirstValue("sub")!; // the handler refuses a token without one
        var name =
            new[] { user.FindFirstValue(settings.NameClaim), user.FindFirstValue("email"), subject }.First(n => n is { Length: > 0 })!;
        var signedIn = await signIns.WithProviderAsync(
            context.HttpContext,
            $"{context.Properties!.Items[IssuerItem]} {subject}",
            string.Concat(name.Take(MaxName).Select(c => char.IsLetterOrDigit(c) || c is '.' or '-' or '@' ? c : '_')),
            settings.RightsOf(user.FindAll(settings.GroupsClaim).Select(group => group.Value)),
            time.GetUtcNow() + settings.SessionLifetime);
        if (!signedIn && user.HasClaim(claim => claim.Type == "_claim_names"))
            TooManyGroups(log);
        else if (!signedIn)
            NoRole(log, settings.GroupsClaim, user.FindAll(settings.GroupsClaim).Count());
        context.Response.Redirect(signedIn ? context.ReturnUri ?? "/" : "/sign-in?error=sso-no-role");
    }

    public override async Task RemoteFailure(RemoteFailureContext context)
    {
        context.HandleResponse();
        AuditOrigin.Current = new(Who: null, Callers.AddressOf(context.HttpContext), TokenId: null);
        Failed(log, settings.Authority, context.Failure?.Message.ReplaceLineEndings(" "));
        await signIns.RefuseAsync("", $"with single sign-on");
        context.Response.Redirect("/sign-in?error=sso");
    }

    [LoggerMessage(LogLevel.Warning, "Single sign-on with {Authority} failed: {Reason}")]
    private static partial void Failed(ILogger log, string authority, string? reason);

    [LoggerMessage(LogLevel.Warning,
        "A single sign-on user has no role: the claim {Claim} has {Count} groups, none of them in Oidc:Roles. Check Oidc:Scopes too.")]
    private static partial void NoRole(ILogger log, string claim, int count);

    [LoggerMessage(LogLevel.Warning,
        "A single sign-on user has no role: the provider sent a pointer instead of their groups, as Entra ID does above 200 groups. "
        + "Have it send only the groups that are assigned to the application, or use app roles with Oidc:GroupsClaim=roles.")]
    private static partial void TooManyGroups(ILogger log);
}
