using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Who did what.</summary>
public static class AuditApi
{
    private const int MaxPage = 1_000;

    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/audit", Read).WithTags("Access").WithSummary("List audit log entries, newest first").WithDescription("For the next page, set before to the lowest id on this page.").RequireAuthorization(Roles.Admin)
            .WithMetadata(new FiltersClusters());

    private static async Task<Ok<IReadOnlyList<AuditEntry>>> Read(
        HttpContext http, AuditLog audit, long? before = null, int limit = 200) =>
        TypedResults.Ok(await audit.ReadAsync(
            Math.Clamp(limit, 1, MaxPage), before, http.Actor().Rights.ClustersWith(Roles.Admin), http.RequestAborted));
}
