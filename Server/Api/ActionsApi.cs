using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Planning;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Operators' actions, each answered at once with an operation that tells its progress; and those operations.</summary>
public static class ActionsApi
{
    private const int MaxPage = 200;

    private static readonly (string Kind, string Summary, string Example)[] Kinds =
    [
        (OperationKind.OutOfService, "Drain a node or real server, move its groups, and wait until it can be switched off",
            """{ "node": "lvs-master" }"""),
        (OperationKind.InService, "Return a node or real server to service, and wait until it works", """{ "node": "lvs-master" }"""),
        (OperationKind.Standby, "Put a node on standby: it runs no groups, but keeps its vote and its traffic as a real server",
            """{ "node": "lvs-master" }"""),
        (OperationKind.Online, "End a node's standby", """{ "node": "lvs-master" }"""),
        (OperationKind.Maintenance, "Put a node in maintenance: nothing on it is started, stopped or moved",
            """{ "node": "lvs-master" }"""),
        (OperationKind.EndMaintenance, "End a node's maintenance", """{ "node": "lvs-master" }"""),
        (OperationKind.Move, "Move a group to a node; without one, release it", """{ "group": "web", "target": "lvs-backup" }"""),
        (OperationKind.Release, "End the pin of an earlier move", """{ "group": "web" }"""),
        (OperationKind.Restart, "Restart a group on its current node", """{ "group": "web" }"""),
        (OperationKind.Cleanup, "Clear a group's fail count", """{ "group": "web", "node": "lvs-master" }"""),
        (OperationKind.Drain, "Drain a real server and wait until its last connection has closed",
            """{ "service": "http", "realServer": "192.168.2.252:80" }"""),
        (OperationKind.Undrain, "End a real server's drain and wait until it gets connections",
            """{ "service": "http", "realServer": "192.168.2.252:80" }"""),
        (OperationKind.Fence, "Fence a node", """{ "target": "lvs-master" }"""),
        (OperationKind.ConfirmFenced, "Confirm that a node is powered off", """{ "target": "lvs-master" }"""),
        (OperationKind.RunCheck, "Run a service's health checks now", """{ "service": "http", "node": "lvs-backup" }"""),
        (OperationKind.SelfTest, "Test a service end to end from the directors", """{ "service": "http" }"""),
        (OperationKind.RotateKeys, "Rotate the heartbeat key", """{ "why": "a laptop was lost" }"""),
        (OperationKind.CheckTakeOver, "Run the preflight of a take-over, and change nothing", """{ "why": "before the migration" }"""),
        (OperationKind.TakeOver, "Disable keepalived, heartbeat or Pacemaker, and adopt what it runs", """{ "why": "migration" }"""),
        (OperationKind.HandBack, "Return the cluster to the software that a take-over disabled", """{ "why": "migration postponed" }"""),
    ];

    public static void Map(RouteGroupBuilder api)
    {
        var actions = api.MapGroup("/clusters/{cluster}/actions").WithTags("Actions");
        foreach (var (kind, summary, example) in Kinds)
        {
            actions.MapPost("/" + kind, async (string cluster, ActionRequest body, HttpContext http, AdmissionService admission,
                PlanService plans, bool dryRun = false, string? allow = null, string? accept = null) => dryRun
                    ? await Plan(cluster, body.For(kind), plans, http.RequestAborted)
                    : http.Started(cluster,
                        await admission.ActAsync(http.Actor(), cluster, body.For(kind), new(allow, accept), http.RequestAborted)).Result)
                .Produces<ClusterOperation>(StatusCodes.Status202Accepted).Produces<TopologyPlan>()
                .WithName(kind).WithSummary(summary)
                .RequireAuthorization(kind == OperationKind.RotateKeys || CutOverService.Handles(kind) ? Roles.Admin : Roles.Operator)
                .WithDescription("Returns an operation. Poll the URL in Location until it has finished.").WithMetadata(new BodyExample(example));
        }

        actions.MapPost("/plan", Plan).WithSummary("Predict what an action would stop, restart or move")
            .WithDescription("The same as dryRun=true on the action.")
            .RequireAuthorization(Roles.Operator).WithMetadata(new ChangesNothing()).Produces<TopologyPlan>()
            .WithMetadata(new BodyExample("""{ "kind": "standby", "node": "lvs-master" }"""));

        actions.MapPost("/demonstration", Demonstrate).WithSummary("Cause or repair a fault in the demo").RequireAuthorization(Roles.Operator)
            .WithDescription("Available only if the portal was started with the demo cluster.").WithMetadata(new BodyExample(Examples.Demonstration));

        // Routing also ends here if an action exists but does not take the request's content type.
        actions.MapPost("/{action}", (string action) => Kinds.Select(known => known.Kind)
            .Concat(["plan", "demonstration", OperationKind.Drill]).Contains(action, StringComparer.OrdinalIgnoreCase)
                ? TypedResults.Problem(statusCode: StatusCodes.Status415UnsupportedMediaType)
                : Problems.NotFound($"There is no action \"{action}\": /swagger lists them.")).ExcludeFromDescription();

        var operations = api.MapGroup("/clusters/{cluster}/operations").WithTags("Actions");
        operations.MapGet("/", List).WithSummary("List operations, newest first").WithDescription("For the next page, set before to the startedAt of the last operation.").RequireAuthorization(Roles.Viewer);
        operations.MapGet("/{operation:guid}", Get).WithSummary("Get an operation and its progress").RequireAuthorization(Roles.Viewer);
        operations.MapPost("/{operation:guid}/cancel", Cancel).WithSummary("Cancel an operation").RequireAuthorization(Roles.Operator)
            .WithDescription("A staged rollout is rolled back, and a drill ends at once. Any other action continues but is no longer tracked.")
            .Produces<ClusterOperation>(StatusCodes.Status202Accepted).Produces<TopologyPlan>();
        operations.MapPost("/{operation:guid}/cancel/plan", PlanCancel).WithSummary("Predict what a cancellation would interrupt")
            .WithDescription("The same as dryRun=true on cancel.")
            .RequireAuthorization(Roles.Operator).WithMetadata(new ChangesNothing()).Produces<TopologyPlan>();
    }

    /// <summary>202 with the place where its progress is told.</summary>
    public static Accepted<ClusterOperation> Accepted(string cluster, ClusterOperation operation)
    {
        return TypedResults.Accepted($"/api/v1/clusters/{cluster}/operations/{operation.Id}", operation);
    }

    private static async Task<IResult> Plan(string cluster, OperationRequest body, PlanService plans, CancellationToken cancel) =>
        Array.Exists(Kinds, known => known.Kind == body.Kind)
            ? TopologyApi.Planned(await plans.PlanActionAsync(cluster, body, cancel))
            : Problems.Invalid($"kind must be one of: {string.Join(", ", Kinds.Select(known => known.Kind))}.", "/kind", "unknown-kind");

    private static async Task<Results<Ok<ActionResult>, ProblemHttpResult>> Demonstrate(string cluster, DemonstrationRequest body, HttpContext http, DemonstrationService demonstration)
    {
        var done = await demonstration.DoAsync(http.Actor(), cluster, body.Verb, body.Node, http.RequestAborted);
        return done.Error is { } error ? Problems.Of(error) : TypedResults.Ok(new ActionResult("asked"));
    }

    private static async Task<Results<Ok<IReadOnlyList<ClusterOperation>>, ProblemHttpResult>> List(string cluster, LiveClusters live, OperationStore store, CancellationToken cancellationToken, DateTimeOffset? before = null, int limit = 50) =>
        live.Find(cluster)?.Head is { } head ? TypedResults.Ok(await store.NewestAsync(head.Id, before?.ToUniversalTime(), Math.Clamp(limit, 1, MaxPage), cancellationToken)) : Problems.NoCluster(cluster);

    /// <summary>What is under way is shown from memory: the database is a moment behind.</summary>
    internal static async Task<Results<Ok<ClusterOperation>, ProblemHttpResult>> Get(string cluster, Guid operation, LiveClusters live, OperationStore store, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Problems.NoCluster(cluster);
        var known = there.Snapshots.Now.Operations.FirstOrDefault(o => o.Id == operation) ?? (await store.FindAsync(there.Head.Id, operation, cancellationToken))?.Operation;
        return known is null ? Problems.NotFound($"Cluster \"{cluster}\" has no operation {operation}.") : TypedResults.Ok(known);
    }

    private static async Task<IResult> Cancel(
        string cluster, Guid operation, HttpContext http, AdmissionService admission, PlanService plans,
        bool dryRun = false, string? allow = null, string? accept = null) => dryRun
        ? await PlanCancel(cluster, operation, plans, http.RequestAborted)
        : http.Started(cluster,
            await admission.CancelAsync(http.Actor(), cluster, operation, new(allow, accept), http.RequestAborted)).Result;

    private static async Task<IResult> PlanCancel(string cluster, Guid operation, PlanService plans, CancellationToken cancel) =>
        TopologyApi.Planned(await plans.PlanCancelAsync(cluster, operation, cancel));

    /// <param name="Node">
    /// For out-of-service, in-service, standby, online, maintenance, end-maintenance and cleanup; for run-check, the node to check from
    /// (default: every director). out-of-service and in-service also take a real server's name or address.
    /// </param>
    /// <param name="Group">For move, release, restart and cleanup.</param>
    /// <param name="Target">The destination of move, or the node for fence and confirm-fenced.</param>
    /// <param name="Service">For drain, undrain, run-check and self-test: the virtual service. Default: the only one.</param>
    /// <param name="RealServer">For drain, undrain, run-check and self-test: its name, node, address or address:port.</param>
    /// <param name="Why">The reason, for the history and the audit log.</param>
    public sealed record ActionRequest(
        string? Node = null, string? Group = null, string? Target = null, string? Service = null, string? RealServer = null,
        string Why = "")
    {
        internal OperationRequest For(string kind) => new(kind, Node, Group, Target, Service, RealServer, Why);
    }

    /// <param name="Verb">The fault or repair: kill, start, cut, plug, kill-agent, stop-web or start-web.</param>
    /// <param name="Node">The demo's machine to which it is done.</param>
    public sealed record DemonstrationRequest(string Verb, string Node);

    /// <param name="Status">Always asked: the request was passed to the demo.</param>
    public sealed record ActionResult(string Status);
}
