using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Every change ever made, and the way back.</summary>
public static class RevisionsApi
{
    private const int MaxPage = 1_000;

    public static void Map(RouteGroupBuilder api)
    {
        var revisions = api.MapGroup("/clusters/{cluster}/revisions").WithTags("Revisions");
        revisions.MapGet("/", List).WithSummary("List revisions, newest first").WithDescription("For the next page, set before to the lowest number on this page.").RequireAuthorization(Roles.Viewer);
        revisions.MapGet("/{number:long}", Get).WithSummary("Get a revision and its topology").RequireAuthorization(Roles.Viewer);
        revisions.MapGet("/{number:long}/diff", Diff).WithSummary("Compare two revisions").WithDescription("Lists the changes between the revision in from and this one.").RequireAuthorization(Roles.Viewer);
        revisions.MapPost("/{number:long}/rollback", Rollback).WithSummary("Roll back: save an older topology as a new revision")
            .RequireAuthorization(Roles.Admin)
            .WithDescription("dryRun=true changes nothing, needs no If-Match, and returns a TopologyPlan instead of the revision. "
                + "trial=true starts a staged rollout; the response is then the operation.")
            .Produces<RevisionInfo>().Produces<ClusterOperation>(StatusCodes.Status202Accepted)
            .WithMetadata(new WantsIfMatch(), new TakesReason(), new GivesETag());
    }

    private static async Task<Results<Ok<IReadOnlyList<RevisionInfo>>, ProblemHttpResult>> List(string cluster, TopologyService topologies, CancellationToken cancellationToken, long? before = null, int limit = 200) =>
        await topologies.RevisionsAsync(cluster, before, Math.Clamp(limit, 1, MaxPage), cancellationToken) is { } revisions ? TypedResults.Ok(revisions) : Problems.NoCluster(cluster);

    private static async Task<Results<Ok<RevisionWithTopology>, ProblemHttpResult>> Get(string cluster, long number, TopologyService topologies, CancellationToken cancellationToken) =>
        await topologies.RevisionAsync(cluster, number, cancellationToken) is { } found
            ? TypedResults.Ok(new RevisionWithTopology(found.Info, found.Topology))
            : Problems.NotFound($"There is no revision {number} of a cluster \"{cluster}\".");

    private static async Task<Results<Ok<IReadOnlyList<TopologyChange>>, ProblemHttpResult>> Diff(string cluster, long number, TopologyService topologies, CancellationToken cancellationToken, long? from = null)
    {
        var diff = await topologies.DiffAsync(cluster, from, number, cancellationToken);
        return diff.Error is { } error ? Problems.Of(error) : TypedResults.Ok(diff.Value);
    }

    private static async Task<IResult> Rollback(
        string cluster, long number, HttpContext http, TopologyService topologies, PlanService plans, AdmissionService admission,
        bool dryRun = false, bool trial = false, string? allow = null, string? accept = null)
    {
        if (dryRun)
            return TopologyApi.Planned(await plans.PlanRollbackAsync(cluster, number, askNodes: true, http.RequestAborted));
        var etag = http.IfMatch();
        if (etag.Error is { } missing)
            return Problems.Of(missing);
        var edit = await topologies.RollbackEditAsync(http.Actor(), cluster, number, etag.Value, http.Why(), http.RequestAborted);
        return edit.Error is { } error ? Problems.Of(error)
            : await TopologyApi.ChangeAsync(http, admission, edit.Value!, new(allow, accept), trial);
    }
}

/// <param name="Revision">Who saved it, when and why.</param>
/// <param name="Topology">The topology of that revision, with secrets masked.</param>
public sealed record RevisionWithTopology(RevisionInfo Revision, ClusterTopology Topology);
