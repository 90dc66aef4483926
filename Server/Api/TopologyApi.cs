using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Api;

/// <summary>The whole document of a cluster.</summary>
public static class TopologyApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var topology = api.MapGroup("/clusters/{cluster}/topology").WithTags("Topology").WithMetadata(new GivesETag());
        topology.MapGet("/", Get).WithSummary("Get the topology").RequireAuthorization(Roles.Viewer)
            .WithDescription("Returns canonical, indented JSON and its ETag, or 304 if If-None-Match matches.").Produces<ClusterTopology>()
            .Produces(StatusCodes.Status304NotModified).WithMetadata(new TakesIfNoneMatch("The ETag of the version that you have."));
        topology.MapPut("/", Put).WithSummary("Change the topology").RequireAuthorization(Roles.Admin)
            .WithDescription("Validates the whole topology, saves it as a signed revision and sends it to the agents. "
                + "dryRun=true returns the plan and changes nothing; with If-None-Match: * it also plans a new cluster. "
                + "trial=true starts a staged rollout, which is rolled back if it causes a failure; "
                + "the response is then the operation.")
            .Produces<TopologyPlan>().Produces<ClusterOperation>(StatusCodes.Status202Accepted)
            .Accepts<ClusterTopology>("application/json", "application/yaml")
            .WithMetadata(new WantsIfMatch(), new TakesReason(), new TakesIfNoneMatch("With dryRun=true, * also plans a new cluster."))
            .WithMetadata(new BodyExample(Examples.Topology), Examples.OwnCluster, new ParameterExample("If-None-Match", "*"));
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

    private static async Task<IResult> Put(
        string cluster, HttpContext http, PlanService plans, LiveClusters live, AdmissionService admission, TopologyService topologies,
        ClusterLoader loader, bool dryRun = false, bool trial = false, string? allow = null, string? accept = null, string? keep = null)
    {
        if (keep is not (null or "unlisted" or "all"))
            return Problems.Invalid("keep must be unlisted or all.", "/keep", "unknown-word");
        var body = await http.TopologyAsync();
        if (body.Error is { } malformed)
            return Problems.Of(malformed);
        var file = body.Value!;
        if (dryRun)
        {
            var known = live.Find(cluster);
            if (known is null && http.Request.Headers.IfNoneMatch == "*")
                return TypedResults.Ok(await topologies.PlanCreationAsync(http.Actor(), file.Written, http.RequestAborted));
            var meant = Meant(file, keep, known);
            var planned = await plans.PlanAsync(cluster, meant, askNodes: true, http.RequestAborted);
            return Planned(planned.As(plan => plan with { Problems = [.. plan.Problems, .. ProblemLimits.First(file.Kept(meant))] }));
        }

        var etag = http.IfMatch();
        if (etag.Error is { } missing)
            return Problems.Of(missing);
        // Another replica may have saved the revision that the ETag names, and the work to keep is in that one.
        var there = await loader.FindAsync(cluster, etag.Value!, http.RequestAborted);
        var edit = new TopologyEdit(http.Actor(), cluster, Meant(file, keep, there), etag.Value!, http.Why())
        {
            EditedExport = file.IsUnchangedExport ? null : file.Stamp,
        };
        return await ChangeAsync(http, admission, edit, new(allow, accept), trial);
    }

    private static ClusterTopology Meant(AppliedFile file, string? keep, LiveCluster? cluster)
    {
        if (cluster is null)
            return file.Written;
        return keep == "all" ? file.RestoreTo(cluster.Head.Topology) : file.ApplyTo(cluster.Head.Topology);
    }

    internal static async Task<IResult> ChangeAsync(
        HttpContext http, AdmissionService admission, TopologyEdit edit, Consent consent, bool isStaged) => isStaged
        ? http.Started(edit.Cluster, await admission.StageAsync(edit, consent, http.RequestAborted)).Result
        : http.Saved(edit.Cluster, await admission.SaveAsync(edit, consent, http.RequestAborted)).Result;

    internal static IResult Planned(Answer<TopologyPlan> plan) =>
        plan.Error is { } error ? Problems.Of(error) : TypedResults.Ok(plan.Value);
}
