using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Open alerts, their delivery, and the test message.</summary>
public static class AlertsApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var alerts = api.MapGroup("/clusters/{cluster}/alerts").WithTags("Events");
        alerts.MapGet("/", Get).WithSummary("List open alerts and the latest deliveries").RequireAuthorization(Roles.Viewer);
        alerts.MapPost("/test", Test).WithSummary("Send a test alert to every recipient").RequireAuthorization(Roles.Operator)
            .WithDescription("The messages are queued. Read the alerts again to see whether they were delivered.");
    }

    private static Results<Ok<ClusterAlerts>, ProblemHttpResult> Get(string cluster, LiveClusters live) =>
        live.Find(cluster) is { } there ? TypedResults.Ok(there.Snapshots.Now.Alerts) : Problems.NoCluster(cluster);

    private static async Task<Results<Accepted<ClusterAlerts>, ProblemHttpResult>> Test(string cluster, HttpContext http, AlertTest test)
    {
        var sent = await test.SendAsync(http.Actor().Name, cluster, http.RequestAborted);
        return sent.Error is { } error ? Problems.Of(error) : TypedResults.Accepted($"/api/v1/clusters/{cluster}/alerts", sent.Value);
    }
}
