using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Drills;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>What would happen, and the same for real.</summary>
public static class WhatIfApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var cluster = api.MapGroup("/clusters/{cluster}").WithTags("What if");
        cluster.MapPost("/preview", Preview).WithSummary("Predict the effect of a failure or a change").RequireAuthorization(Roles.Viewer)
            .WithMetadata(new ChangesNothing())
            .WithDescription("Runs the agents' logic from the current state with lost nodes, cut links, a rebooting switch, "
                + "failed real servers or another topology. Changes nothing.")
            .WithMetadata(new BodyExample("""{ "nodesLost": ["lvs-master"], "cuts": [], "seconds": 60 }"""));
        cluster.MapGet("/readiness", Readiness).WithSummary("Whether the cluster would survive any single failure")
            .WithDescription("Simulates the loss of each node and heartbeat path, and gives a remedy for each risk. Changes nothing.")
            .RequireAuthorization(Roles.Viewer);
        cluster.MapGet("/drills", Presets).WithSummary("List the ready-made drills for a cluster").RequireAuthorization(Roles.Viewer);
        cluster.MapPost("/actions/drill", Drill).WithSummary("Start a drill: drop real heartbeats for a limited time").RequireAuthorization(Roles.Operator)
            .WithDescription("Reports the prediction and the result of each step. Agents end the drill by themselves, even if the portal is down.")
            .WithMetadata(new BodyExample(Examples.Drill));
    }

    private static async Task<Results<Ok<WhatIfAnswer>, ProblemHttpResult>> Preview(string cluster, WhatIfQuestion body, WhatIfService whatIf, CancellationToken cancellationToken)
    {
        var answer = await whatIf.AskAsync(cluster, body, cancellationToken);
        return answer.Error is { } error ? Problems.Of(error) : TypedResults.Ok(answer.Value);
    }

    private static async Task<Results<Ok<FailoverReadiness>, ProblemHttpResult>> Readiness(
        string cluster, LiveClusters live, ReadinessService readiness, CancellationToken cancellationToken) =>
        live.Find(cluster) is { } there ? TypedResults.Ok(await readiness.OfAsync(there, cancellationToken)) : Problems.NoCluster(cluster);

    private static Results<Ok<IReadOnlyList<DrillPlan>>, ProblemHttpResult> Presets(string cluster, LiveClusters live) =>
        live.Find(cluster) is { } there ? TypedResults.Ok(DrillPresets.Of(there.Snapshots.Now)) : Problems.NoCluster(cluster);

    private static async Task<Results<Accepted<ClusterOperation>, ProblemHttpResult>> Drill(string cluster, DrillPlan body, HttpContext http, AdmissionService admission)
    {
        var started = await admission.DrillAsync(http.Actor(), cluster, body, http.RequestAborted);
        return started.Error is { } error ? Problems.Of(error) : ActionsApi.Accepted(cluster, started.Value!);
    }
}
