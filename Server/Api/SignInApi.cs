using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Install;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Sessions over REST, and one-time links.</summary>
public static class SignInApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var access = api.MapGroup("").WithTags("Access");
        access.MapPost("/sign-in", SignIn).WithSummary("Sign in with name and password, and receive a session cookie").AllowAnonymous().WithMetadata(new BodyExample(Examples.SignIn));
        access.MapPost("/sign-out", SignOut).WithSummary("Sign out").RequireAuthorization(Roles.Viewer)
            .WithMetadata(new FiltersClusters());
        access.MapGet("/me", Me).WithSummary("Get the current user or token").RequireAuthorization(Roles.Viewer).WithMetadata(new FiltersClusters());
        access.MapPost("/sign-in-links", CreateLink).WithSummary("Create a one-time sign-in link").RequireAuthorization(Roles.Admin)
            .WithDescription("Valid once, for 24 hours. The default user is admin. A user who does not exist yet is created with the given role.").WithMetadata(new BodyExample(Examples.SignInLink));
    }

    private static async Task<Results<NoContent, ProblemHttpResult>> SignIn(Credentials body, HttpContext http, SignIns signIns)
    {
        switch (await signIns.WithPasswordAsync(http, body.Name, body.Password))
        {
            case SignInOutcome.SignedIn:
                return TypedResults.NoContent();
            case SignInOutcome.TooManyTries:
                http.Response.Headers.RetryAfter = "60";
                return Problems.Of(StatusCodes.Status429TooManyRequests, "too-many-requests", "Too many sign-in attempts. Try again in a minute.");
            default:
                return Problems.Of(StatusCodes.Status401Unauthorized, "unauthenticated", "Name or password is wrong.");
        }
    }

    private static async Task<NoContent> SignOut(HttpContext http, SignIns signIns)
    {
        await signIns.SignOutAsync(http);
        return TypedResults.NoContent();
    }

    private static Ok<PortalUser> Me(HttpContext http, UpkeepWatch upkeep)
    {
        var id = http.User.FindFirst(System.Security.Claims.ClaimTypes.NameIdentifier)?.Value;
        var end = Guid.TryParse(id, out var caller) ? upkeep.NearEndOf(caller) : null;
        return TypedResults.Ok(http.Actor().ToUser() with { TokenEndsAt = end });
    }

    private static async Task<Results<Created<SignInLink>, ProblemHttpResult>> CreateLink(HttpContext http, AccessStore store,
        PublicAddress address, NewSignInLink? body = null)
    {
        var name = body?.Name ?? Bootstrap.FirstAdmin;
        var rights = RightsRules.Parse(body?.Role ?? Roles.Admin, body?.Clusters);
        if (rights.Error is { } error)
            return Problems.Of(error);
        if (!AccountNames.IsGood(name))
            return Problems.Invalid(AccountNames.Rule.ToString(), "/name", "bad-name");
        var secret = await store.CreateLinkAsync(http.Actor().Name, name, rights.Value!, Bootstrap.LinkLifetime, http.RequestAborted);
        return TypedResults.Created((string?)null, new SignInLink(Bootstrap.LinkOf(address.UrlFor(http.Request), secret)));
    }

    /// <param name="Name">The name of a local user.</param>
    /// <param name="Password">That user's password.</param>
    public sealed record Credentials(string Name, string Password);

    /// <param name="Name">The user to sign in. Default: <c>admin</c>.</param>
    /// <param name="Role">The role, if the user has to be created. Default: admin.</param>
    /// <param name="Clusters">Limits that role to these clusters. The link then fails for an existing user with other rights.</param>
    public sealed record NewSignInLink(string? Name = null, string? Role = null, IReadOnlyList<string>? Clusters = null);

    /// <param name="Url">Signs in whoever opens it first.</param>
    public sealed record SignInLink(string Url);
}
