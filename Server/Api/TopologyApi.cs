using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.Trials;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>The whole document of a cluster.</summary>
public static class TopologyApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var topology = api.MapGroup("/clusters/{cluster}/topology").WithTags("Topology");
        topology.MapGet("/", Get).WithSummary("Get the topology").RequireAuthorization(Roles.Viewer)
            .WithDescription("Returns canonical, indented JSON and its ETag, or 304 if If-None-Match matches.").Produces<ClusterTopology>();
        topology.MapPut("/", Put).WithSummary("Change the topology").RequireAuthorization(Roles.Admin)
            .WithDescription("Validates the whole topology, saves it as a signed revision and sends it to the agents. "
                + "dryRun=true returns the plan and changes nothing; with If-None-Match: * it also plans a new cluster. "
                + "trial=true starts a staged rollout, which is rolled back if it causes a failure; "
                + "the response is then the operation.")
            .Accepts<ClusterTopology>("application/json", "application/yaml").WithMetadata(new BodyExample(Examples.Topology), new WantsIfMatch(), new TakesReason(), new AlsoAnswers(typeof(RevisionInfo)));
    }

    private static IResult Get(string cluster, TopologyService topologies, HttpContext http)
    {
        if (topologies.Document(cluster) is not { } document)
            return Problems.NoCluster(cluster);
        http.Response.Headers.ETag = document.ETag;
        return http.Request.Headers.IfNoneMatch == document.ETag
            ? TypedResults.StatusCode(StatusCodes.Status304NotModified)
            : TypedResults.Text(document.Json, "application/json");
    }

    private static async Task<Results<Ok<RevisionInfo>, Ok<TopologyPlan>, Accepted<ClusterOperation>, ProblemHttpResult>> Put(
        string cluster, HttpContext http, TopologyService topologies, PlanService plans, TrialService trials, LiveClusters live,
        ImpactGuard guard, bool dryRun = false, bool trial = false, string? allow = null)
    {
        var topology = await http.TopologyAsync();
        if (topology.Error is { } malformed)
            return Problems.Of(malformed);
        if (dryRun)
        {
            var plan = live.Find(cluster) is null && http.Request.Headers.IfNoneMatch == "*"
                ? Answers.Ok(TopologyService.PlanCreation(topology.Value!))
                : await plans.PlanAsync(cluster, topology.Value!, askNodes: true, http.RequestAborted);
            return plan.Error is { } unplanned ? Problems.Of(unplanned) : TypedResults.Ok(plan.Value);
        }

        var etag = http.IfMatch();
        if (etag.Error is { } missing)
            return Problems.Of(missing);
        var (impacts, refusal) = await guard.ChangeAsync(http, allow, cluster, etag.Value!, topology.Value!);
        if (refusal is not null)
            return refusal;
        if (trial)
        {
            var started = await trials.ApplyAsync(http.Actor(), cluster, topology.Value!, etag.Value!, http.Why(), http.RequestAborted);
            return started.Error is { } refused ? Stale(refused, cluster, live, http)
                : ActionsApi.Accepted(cluster, started.Value! with { Impacts = impacts });
        }

        var saved = await topologies.SaveAsync(new(http.Actor(), cluster, topology.Value!, etag.Value!, http.Why()), http.RequestAborted);
        return saved.Error is { } error ? Stale(error, cluster, live, http) : Saved(saved.Value!, impacts, http);
    }

    /// <summary>The answer to a change: the revision, what it interrupts, and the ETag to change it further.</summary>
    internal static Ok<RevisionInfo> Saved(RevisionInfo saved, IReadOnlyList<Impact>? impacts, HttpContext http)
    {
        http.Response.Headers.ETag = TopologyETag.Of(saved.Number, saved.Hash);
        return TypedResults.Ok(saved with { Impacts = impacts });
    }

    internal static IResult Planned(Answer<TopologyPlan> plan) =>
        plan.Error is { } error ? Problems.Of(error) : TypedResults.Ok(plan.Value);

    /// <summary>Who comes second is told what is there now.</summary>
    public static ProblemHttpResult Stale(PortalError error, string cluster, LiveClusters live, HttpContext http)
    {
        ArgumentNullException.ThrowIfNull(error);
        ArgumentNullException.ThrowIfNull(live);
        ArgumentNullException.ThrowIfNull(http);
        if (error.Code == Codes.PreconditionFailed && live.Find(cluster)?.Head.ETag is { } now)
            http.Response.Headers.ETag = now;
        return Problems.Of(error);
    }
}
