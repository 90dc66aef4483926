using ClusterPortal.Server.Live.Traffic;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>The data behind the traffic charts.</summary>
public static class TrafficApi
{
    public static void Map(RouteGroupBuilder api) => api.MapGet("/clusters/{cluster}/virtual-services/{service}/traffic", Traffic)
        .WithTags("Status").WithSummary("Traffic and check latency of a virtual service over time").RequireAuthorization(Roles.Viewer)
        .WithDescription("Means per step for the service and its real servers, with failovers and revisions. Null means no data. "
            + "at: the end of the range. Without realServer, it has the eight busiest.");

    private static async Task<Results<Ok<TrafficHistory>, ProblemHttpResult>> Traffic(string cluster, string service,
        TrafficService traffic, CancellationToken cancellationToken, int hours = 1, string? realServer = null, DateTimeOffset? at = null)
    {
        var answer = await traffic.ReadAsync(cluster, service, hours, realServer, at, cancellationToken);
        return answer.Error is { } error ? Problems.Of(error) : TypedResults.Ok(answer.Value);
    }
}
