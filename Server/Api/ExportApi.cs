using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>The way out: a revision in the forms that others read.</summary>
public static class ExportApi
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/clusters/{cluster}/export/{format}", Export).WithTags("Import").WithSummary("Export a revision").RequireAuthorization(Roles.Viewer)
            .WithDescription($"format: {string.Join(", ", ExportService.Formats)}. By default the newest revision is exported. Secrets are replaced by placeholders.");

    private static async Task<Results<Ok<IReadOnlyList<ExportedFile>>, ProblemHttpResult>> Export(string cluster, string format, ExportService exports, CancellationToken cancellationToken, long? revision = null)
    {
        var files = await exports.ExportAsync(cluster, format, revision, cancellationToken);
        return files.Error is { } error ? Problems.Of(error) : TypedResults.Ok(files.Value);
    }
}
