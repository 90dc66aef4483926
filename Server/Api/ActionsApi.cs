using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Operators' actions, each answered at once with an operation that tells its progress; and those operations.</summary>
public static class ActionsApi
{
    private const int MaxPage = 200;

    private static readonly (string Kind, string Summary, string Example)[] Kinds =
    [
        (OperationKind.Standby, "Put a node on standby: it stays a member and votes, and runs nothing", """{ "node": "lb1" }"""),
        (OperationKind.Online, "End a node's standby", """{ "node": "lb1" }"""),
        (OperationKind.Maintenance, "Start, stop and move nothing on a node", """{ "node": "lb1" }"""),
        (OperationKind.EndMaintenance, "End a node's maintenance", """{ "node": "lb1" }"""),
        (OperationKind.Move, "Move a group to a node", """{ "group": "vip", "target": "lb2" }"""),
        (OperationKind.Restart, "Stop and start a group where it runs", """{ "group": "vip" }"""),
        (OperationKind.Cleanup, "Forget a group's failures", """{ "group": "vip", "node": "lb1" }"""),
        (OperationKind.Drain, "Give a real server no new connections, and wait until the last one has ended", """{ "service": "http", "realServer": "192.0.2.21:80" }"""),
        (OperationKind.Undrain, "Give a real server connections again", """{ "service": "http", "realServer": "192.0.2.21:80" }"""),
        (OperationKind.Fence, "Cut a node off by its fence device", """{ "target": "lb1" }"""),
        (OperationKind.ConfirmFenced, "Say that a node is off: somebody has looked", """{ "target": "lb1" }"""),
        (OperationKind.RunCheck, "Run a service's health checks now", """{ "service": "http", "node": "lb2" }"""),
        (OperationKind.SelfTest, "Let the directors test a service from end to end", """{ "service": "http" }"""),
        (OperationKind.RotateKeys, "Change the heartbeat key, node by node", """{ "why": "a laptop was lost" }"""),
        (OperationKind.CheckTakeOver, "Run the preflight of a take-over, and change nothing", """{ "why": "before the migration" }"""),
        (OperationKind.TakeOver, "Retire keepalived, heartbeat or Pacemaker, and adopt what it runs", """{ "why": "migration" }"""),
        (OperationKind.HandBack, "Return the cluster to the software that a take-over retired", """{ "why": "migration postponed" }"""),
    ];

    public static void Map(RouteGroupBuilder api)
    {
        var actions = api.MapGroup("/clusters/{cluster}/actions").WithTags("Actions");
        foreach (var (kind, summary, example) in Kinds)
        {
            actions.MapPost("/" + kind, (string cluster, ActionRequest body, HttpContext http, ActionService service) => Start(cluster, kind, body, http, service))
                .WithName(kind).WithSummary(summary)
                .RequireAuthorization(kind == OperationKind.RotateKeys || CutOverService.Handles(kind) ? Roles.Admin : Roles.Operator)
                .WithDescription("The answer is an operation: follow its Location until it has ended.").WithMetadata(new BodyExample(example));
        }

        actions.MapPost("/demonstration", Demonstrate).WithSummary("Play with the demonstration: kill, start, cut, plug, kill-agent").RequireAuthorization(Roles.Operator)
            .WithDescription("Only where the portal was started with a demonstration.").WithMetadata(new BodyExample(Examples.Demonstration));

        actions.MapPost("/{action}", (string action) => Problems.NotFound($"There is no action \"{action}\": /swagger lists them.")).ExcludeFromDescription();

        var operations = api.MapGroup("/clusters/{cluster}/operations").WithTags("Actions");
        operations.MapGet("/", List).WithSummary("Operations, newest first").WithDescription("The next page: before=startedAt of the last one.").RequireAuthorization(Roles.Viewer);
        operations.MapGet("/{operation:guid}", Get).WithSummary("One operation with its progress").RequireAuthorization(Roles.Viewer);
        operations.MapPost("/{operation:guid}/cancel", Cancel).WithSummary("Cancel an operation").RequireAuthorization(Roles.Operator)
            .WithDescription("A change on trial is taken back, a drill heals at once; of an action only the watching ends.");
    }

    /// <summary>202 with the place where its progress is told.</summary>
    public static Accepted<ClusterOperation> Accepted(string cluster, ClusterOperation operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        return TypedResults.Accepted($"/api/v1/clusters/{cluster}/operations/{operation.Id}", operation);
    }

    private static async Task<Results<Accepted<ClusterOperation>, ProblemHttpResult>> Start(string cluster, string kind, ActionRequest body, HttpContext http, ActionService actions)
    {
        var started = await actions.StartAsync(http.Actor(), cluster, new(kind, body.Node, body.Group, body.Target, body.Service, body.RealServer, body.Why), http.RequestAborted);
        return started.Error is { } error ? Problems.Of(error) : Accepted(cluster, started.Value!);
    }

    private static async Task<Results<Ok<ActionResult>, ProblemHttpResult>> Demonstrate(string cluster, DemonstrationRequest body, HttpContext http, DemonstrationService demonstration)
    {
        var done = await demonstration.DoAsync(http.Actor(), cluster, body.Verb, body.Node, http.RequestAborted);
        return done.Error is { } error ? Problems.Of(error) : TypedResults.Ok(new ActionResult("asked"));
    }

    private static async Task<Results<Ok<IReadOnlyList<ClusterOperation>>, ProblemHttpResult>> List(string cluster, LiveClusters live, OperationStore store, CancellationToken cancellationToken, DateTimeOffset? before = null, int limit = 50) =>
        live.Find(cluster)?.Head is { } head ? TypedResults.Ok(await store.NewestAsync(head.Id, before?.ToUniversalTime(), Math.Clamp(limit, 1, MaxPage), cancellationToken)) : Problems.NoCluster(cluster);

    /// <summary>What is under way is shown from memory: the database is a moment behind.</summary>
    private static async Task<Results<Ok<ClusterOperation>, ProblemHttpResult>> Get(string cluster, Guid operation, LiveClusters live, OperationStore store, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Problems.NoCluster(cluster);
        var known = there.Snapshots.Now.Operations.FirstOrDefault(o => o.Id == operation) ?? (await store.FindAsync(there.Head.Id, operation, cancellationToken))?.Operation;
        return known is null ? Problems.NotFound($"Cluster \"{cluster}\" has no operation {operation}.") : TypedResults.Ok(known);
    }

    private static async Task<Results<Accepted<ClusterOperation>, ProblemHttpResult>> Cancel(string cluster, Guid operation, HttpContext http, OperationRunner runner)
    {
        var asked = await runner.CancelAsync(http.Actor(), cluster, operation, http.RequestAborted);
        return asked.Error is { } error ? Problems.Of(error) : Accepted(cluster, asked.Value!);
    }

    /// <param name="Node">For standby, online, maintenance, end-maintenance, cleanup; for run-check: from where, else from every director.</param>
    /// <param name="Group">For move, restart and cleanup.</param>
    /// <param name="Target">For move: where to; for fence and confirm-fenced: whom.</param>
    /// <param name="Service">For drain, undrain, run-check and self-test: the virtual service.</param>
    /// <param name="RealServer">address:port.</param>
    /// <param name="Why">For the audit log and those who come after you.</param>
    public sealed record ActionRequest(string? Node = null, string? Group = null, string? Target = null, string? Service = null, string? RealServer = null, string Why = "");

    public sealed record DemonstrationRequest(string Verb, string Node);

    /// <param name="Status">asked: handed on.</param>
    public sealed record ActionResult(string Status);
}
