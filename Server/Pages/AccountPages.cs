using ClusterPortal.Client;
using ClusterPortal.Server.Access;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Localization;
using Microsoft.AspNetCore.Mvc;

namespace ClusterPortal.Server.Pages;

/// <summary>What the dashboard's plain forms post to. Antiforgery is checked for each; every answer is a redirect within the portal.</summary>
public static class AccountPages
{
    public static void Map(IEndpointRouteBuilder app)
    {
        var account = app.MapGroup("/account").ExcludeFromDescription();
        account.MapPost("/sign-in", SignIn).AllowAnonymous();
        account.MapPost("/once", Once).AllowAnonymous();
        account.MapGet("/sso", ToProvider).AllowAnonymous();
        account.MapPost("/sign-out", SignOut).WithMetadata(new FiltersClusters());
        account.MapPost("/password", ChangePassword).WithMetadata(new FiltersClusters());
        app.MapGet("/culture/{name}", Culture).AllowAnonymous().ExcludeFromDescription();
    }

    private static async Task<IResult> SignIn(
        [FromForm] string? name, [FromForm] string? password, [FromForm] string? returnTo, HttpContext http, SignIns signIns) =>
        await signIns.WithPasswordAsync(http, name ?? "", password ?? "") switch
        {
            SignInOutcome.SignedIn => To(returnTo),
            SignInOutcome.TooManyTries => Back("locked", returnTo),
            _ => Back("wrong", returnTo),
        };

    private static async Task<IResult> Once([FromForm] string? once, [FromForm] string? returnTo, HttpContext http, SignIns signIns) =>
        await signIns.WithLinkAsync(http, once ?? "") ? To(returnTo) : Back("once", returnTo);

    private static async Task<IResult> ToProvider(string? returnTo, HttpContext http, SingleSignOn provider) =>
        await provider.StartAsync(http, IsLocal(returnTo) ? returnTo! : "/") ? TypedResults.Empty : Back("sso", returnTo);

    private static async Task<IResult> SignOut([FromForm] string? returnTo, HttpContext http, SignIns signIns)
    {
        await signIns.SignOutAsync(http);
        return To(returnTo ?? "/sign-in");
    }

    private static async Task<IResult> ChangePassword(
        [FromForm] string? current, [FromForm] string? password, [FromForm] string? again, HttpContext http, SignIns signIns)
    {
        var result = password != again ? "differs"
            : !AccountNames.IsGoodPassword(password) ? "length"
            : await signIns.ChangePasswordAsync(http, current ?? "", password!) switch
            {
                SignInOutcome.SignedIn => "changed",
                SignInOutcome.TooManyTries => "locked",
                _ => "wrong",
            };
        return To("/password?result=" + result);
    }

    private static RedirectHttpResult Culture(string name, string? returnTo, HttpContext http)
    {
        if (Dashboard.Cultures.Contains(name, StringComparer.Ordinal))
        {
            http.Response.Cookies.Append(
                CookieRequestCultureProvider.DefaultCookieName,
                CookieRequestCultureProvider.MakeCookieValue(new RequestCulture(name)),
                new CookieOptions { IsEssential = true, SameSite = SameSiteMode.Lax, MaxAge = TimeSpan.FromDays(365) });
        }

        return To(returnTo);
    }

    private static RedirectHttpResult Back(string error, string? returnTo) =>
        TypedResults.LocalRedirect($"/sign-in?error={error}{(IsLocal(returnTo) ? "&returnTo=" + Uri.EscapeDataString(returnTo!) : "")}");

    private static RedirectHttpResult To(string? returnTo) => TypedResults.LocalRedirect(IsLocal(returnTo) ? returnTo! : "/");

    /// <summary>A path of this portal: begins with one slash that is not followed by another or a backslash.</summary>
    private static bool IsLocal(string? url) => url is ['/'] or ['/', not ('/' or '\\'), ..] && !url.Any(char.IsControl);
}
