using ClusterPortal.Server.Access;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Planning;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>
/// Lets root on a node take that node out of service and back, with its agent's key. Like the agent hub, it is no part of the public API.
/// </summary>
public static class OwnServiceApi
{
    public const string Prefix = "/api/agent";

    public static void Map(IEndpointRouteBuilder app)
    {
        var own = app.MapGroup(Prefix).RequireAuthorization(AgentAuthentication.SchemeName).ExcludeFromDescription();
        own.MapPost("/actions/plan", PlanAsync);
        own.MapPost("/actions/{kind}", ActAsync);
        own.MapGet("/operations/{operation:guid}", FollowAsync);
    }

    private static async Task<IResult> PlanAsync(OperationRequest body, HttpContext http, PlanService plans)
    {
        if (await CallerAsync(http) is not { } caller || !caller.MayAsk(body))
            return Refusal();
        return TopologyApi.Planned(await plans.PlanActionAsync(caller.Cluster, body, http.RequestAborted));
    }

    private static async Task<IResult> ActAsync(
        string kind, ActionsApi.ActionRequest body, HttpContext http, AdmissionService admission, string? allow, string? accept)
    {
        var request = body.For(kind);
        if (await CallerAsync(http) is not { } caller || !caller.MayAsk(request))
            return Refusal();
        var admitted = await admission.ActAsync(caller.Actor, caller.Cluster, request, new(allow, accept), http.RequestAborted);
        return http.Started(caller.Cluster, admitted).Result;
    }

    private static async Task<IResult> FollowAsync(Guid operation, HttpContext http, LiveClusters live, OperationStore store)
    {
        if (await CallerAsync(http) is not { } caller)
            return Refusal();
        var found = await ActionsApi.Get(caller.Cluster, operation, live, store, http.RequestAborted);
        var isOfOthers = found.Result is IValueHttpResult<ClusterOperation> { Value: { } known } && known.By != caller.Actor.Name;
        return isOfOthers ? Refusal() : found.Result;
    }

    /// <summary>Null: a probe, or a removed node. Their names may be those of a node or a real server.</summary>
    private static async Task<Caller?> CallerAsync(HttpContext http)
    {
        var (services, live) = (http.RequestServices, http.RequestServices.GetRequiredService<LiveClusters>());
        var agent = services.GetRequiredService<AgentDirectory>().Find(AgentAuthentication.IdOf(http.User));
        if (agent is not { IsProbe: false } || live.Find(agent.ClusterId)?.Head.Topology.Name is not { } cluster)
            return null;
        var caller = new Caller(cluster, agent.Node, new(http.User.Identity!.Name!, Roles.Operator));
        await services.GetRequiredService<ReadYourWrites>().CatchUpAsync(cluster, http.RequestAborted);
        return live.Find(agent.ClusterId)?.Head.Topology.Nodes.Any(node => node.Name == agent.Node) == true ? caller : null;
    }

    private static ProblemHttpResult Refusal() =>
        Problems.Of(StatusCodes.Status403Forbidden, Codes.Forbidden, "Only a node of the topology may ask for this, and only for itself.");

    private sealed record Caller(string Cluster, string Node, Actor Actor)
    {
        public bool MayAsk(OperationRequest request) =>
            request.Kind is OperationKind.OutOfService or OperationKind.InService
            && request == new OperationRequest(request.Kind, Node, Why: request.Why);
    }
}
