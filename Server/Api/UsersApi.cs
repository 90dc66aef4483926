using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>People and API tokens.</summary>
public static class UsersApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var access = api.MapGroup("").WithTags("Access");
        access.MapGet("/users", Users).WithSummary("List users").RequireAuthorization(Roles.Admin);
        access.MapGet("/users/{name}", User).WithSummary("Get a user").RequireAuthorization(Roles.Admin)
            .WithMetadata(new GivesETag());
        access.MapPut("/users/{name}", Save).WithSummary("Create a user, or change a user's role or password").RequireAuthorization(Roles.Admin)
            .WithDescription("Their sessions end when either changes.")
            .WithMetadata(new BodyExample(Examples.User), new WantsIfMatch(OrNew: true), new GivesETag())
            .WithMetadata(new ParameterExample("If-None-Match", "*"));
        access.MapDelete("/users/{name}", Delete).WithSummary("Delete a user").RequireAuthorization(Roles.Admin).WithMetadata(new WantsIfMatch());
        access.MapGet("/tokens", Tokens).WithSummary("List API tokens, without their secrets").RequireAuthorization(Roles.Admin);
        access.MapGet("/tokens/{id:guid}", Token).WithSummary("Get an API token, without its secret").RequireAuthorization(Roles.Admin)
            .WithMetadata(new GivesETag());
        access.MapPost("/tokens", CreateToken).WithSummary("Create an API token").RequireAuthorization(Roles.Admin)
            .WithDescription("The secret is shown only once. With days=0 the token never expires.")
            .WithMetadata(new BodyExample(Examples.Token), new GivesETag());
        access.MapDelete("/tokens/{id:guid}", Revoke).WithSummary("Revoke an API token").RequireAuthorization(Roles.Admin).WithMetadata(new WantsIfMatch());
    }

    private static async Task<Ok<IReadOnlyList<UserInfo>>> Users(AccessStore store, CancellationToken cancellationToken) => TypedResults.Ok(await store.UsersAsync(cancellationToken));

    private static async Task<Results<Ok<UserInfo>, ProblemHttpResult>> User(string name, HttpContext http, AccessStore store)
    {
        if (await store.UserAsync(name, http.RequestAborted) is not { } user)
            return Problems.NotFound($"There is no user \"{name}\".");
        http.Response.Headers.ETag = user.ETag;
        return TypedResults.Ok(user);
    }

    private static async Task<Results<Ok<UserInfo>, ProblemHttpResult>> Save(string name, SaveUser body, HttpContext http, UserService users, AccessStore store)
    {
        var etag = http.IfMatchOrNew();
        if (etag.Error is { } missing)
            return Problems.Of(missing);
        var saved =
            await users.SaveAsync(http.Actor(), name, new(body.Role, body.Clusters), body.Password, etag.Value, http.RequestAborted);
        if (saved.Error is { } error)
            return await RefuseAsync(error, name, http, store);
        http.Response.Headers.ETag = saved.Value!.ETag;
        return TypedResults.Ok(saved.Value);
    }

    private static async Task<Results<NoContent, ProblemHttpResult>> Delete(string name, HttpContext http, UserService users, AccessStore store)
    {
        var etag = http.IfMatch();
        if (etag.Error is { } missing)
            return Problems.Of(missing);
        var deleted = await users.DeleteAsync(http.Actor(), name, etag.Value!, http.RequestAborted);
        return deleted.Error is { } error ? await RefuseAsync(error, name, http, store) : TypedResults.NoContent();
    }

    /// <summary>When somebody else was first, with the ETag of what is there now.</summary>
    private static async Task<ProblemHttpResult> RefuseAsync(PortalError error, string name, HttpContext http, AccessStore store)
    {
        if (error.Code == Codes.PreconditionFailed)
            http.Response.Headers.ETag = (await store.UserAsync(name, http.RequestAborted))?.ETag;
        return Problems.Of(error);
    }

    private static async Task<Ok<IReadOnlyList<TokenInfo>>> Tokens(AccessStore store, CancellationToken cancellationToken) => TypedResults.Ok(await store.TokensAsync(cancellationToken));

    private static async Task<Results<Ok<TokenInfo>, ProblemHttpResult>> Token(Guid id, HttpContext http, AccessStore store)
    {
        if (await store.TokenAsync(id, http.RequestAborted) is not { } token)
            return Problems.NotFound($"There is no token {id}.");
        http.Response.Headers.ETag = token.ETag;
        return TypedResults.Ok(token);
    }

    private static async Task<Results<Created<CreatedToken>, ProblemHttpResult>> CreateToken(NewToken body, HttpContext http, UserService users)
    {
        var created = await users.CreateTokenAsync(http.Actor(), body.Name, new(body.Role, body.Clusters), body.Days, http.RequestAborted);
        if (created.Error is { } error)
            return Problems.Of(error);
        http.Response.Headers.ETag = created.Value!.Token.ETag;
        return TypedResults.Created($"/api/v1/tokens/{created.Value.Token.Id}", created.Value);
    }

    private static async Task<Results<NoContent, ProblemHttpResult>> Revoke(Guid id, HttpContext http, UserService users)
    {
        var etag = http.IfMatch();
        if (etag.Error is { } missing)
            return Problems.Of(missing);
        var revoked = await users.RevokeTokenAsync(http.Actor(), id, etag.Value!, http.RequestAborted);
        return revoked.Error is { } error ? Problems.Of(error) : TypedResults.NoContent();
    }

    /// <param name="Role">viewer, operator or admin.</param>
    /// <param name="Password">Required for a new user; null leaves it unchanged.</param>
    /// <param name="Clusters">Limits the role to these clusters; ["*"] lifts the limit; null: as it is.</param>
    public sealed record SaveUser(string Role, string? Password = null, IReadOnlyList<string>? Clusters = null);

    /// <param name="Name">A label, which the audit log shows for the token's actions.</param>
    /// <param name="Role">viewer, operator or admin.</param>
    /// <param name="Days">How long the token is valid; 0 is forever.</param>
    /// <param name="Clusters">Limits the token to these clusters; null: the whole portal.</param>
    public sealed record NewToken(string Name, string Role, int Days = 90, IReadOnlyList<string>? Clusters = null);
}
