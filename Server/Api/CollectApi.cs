using ClusterPortal.Server.Admission;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>The import of the files that observing agents find on their nodes.</summary>
public static class CollectApi
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapPost("/clusters/{cluster}/collect", Collect).WithTags("Import").RequireAuthorization(Roles.Admin)
            .WithSummary("Import the predecessor's files from the observing nodes")
            .WithDescription("Saves the result as a new revision, unless dryRun=true. The answer is the import report, without secrets.")
            .WithMetadata(new BodyExample("""{ "timing": "file", "acceptSplitRisk": true }"""));

    private static async Task<Results<Ok<ImportReport>, ProblemHttpResult>> Collect(
        string cluster, CollectRequest body, HttpContext http, CollectService service, bool dryRun = false)
    {
        var collected = await service.CollectAsync(http.Actor(), cluster, body, dryRun, http.RequestAborted);
        return collected.Error is { } error ? Problems.Of(error) : TypedResults.Ok(collected.Value);
    }
}
