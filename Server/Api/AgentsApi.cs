using ClusterPortal.Server.Access;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Install;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>How agents get in: one-time tokens, enrolment, the challenge of each sign-in; and out.</summary>
public static class AgentsApi
{
    private const int DefaultMinutes = 60;

    public static void Map(RouteGroupBuilder api)
    {
        var agents = api.MapGroup("").WithTags("Agents");
        agents.MapPost("/enroll", Enrol).WithSummary("Enrol a node with a one-time token").AllowAnonymous()
            .WithDescription("Called by the agent. A node that was enrolled before gets a new identity, and the old one is revoked.").WithMetadata(new BodyExample(Examples.Enroll));
        agents.MapPost("/agents/{agent:guid}/challenge", Challenge).WithSummary("Get the nonce that an agent signs to connect")
            .AllowAnonymous()
            .AddEndpointFilter((call, next) => call.HttpContext.RequestServices.GetRequiredService<SignInQueue>().InvokeAsync(call, next));
        agents.MapGet("/enrollment-tokens", Tokens).WithSummary("List the newest enrolment tokens, without their secrets").RequireAuthorization(Roles.Admin)
            .WithMetadata(new FiltersClusters());
        agents.MapPost("/enrollment-tokens", CreateToken).WithSummary("Create an enrolment token").RequireAuthorization(Roles.Admin)
            .WithDescription("Valid for one node or a number of machines, for 60 minutes by default and a day at most. "
                + "The secret is shown only once.")
            .WithMetadata(new BodyExample(Examples.EnrollmentToken), new FiltersClusters());
        agents.MapPost("/enrollment-tokens/{id:guid}/revoke", RevokeToken).WithSummary("Revoke an enrolment token")
            .WithDescription("It stays in the list, and the machines that it has enrolled stay enrolled.")
            .RequireAuthorization(Roles.Admin).WithMetadata(new FiltersClusters());
        agents.MapDelete("/clusters/{cluster}/agents/{node}", Revoke).WithSummary("Revoke a node's agent").RequireAuthorization(Roles.Admin)
            .WithDescription("Its connection to the portal ends at once, and it must be enrolled again to return. The node keeps the "
                + "heartbeat keys, so it stays in the cluster and gets new revisions from its peers, secrets included. To exclude it, "
                + "stop or fence the node, run the action rotate-keys, and then change the secrets in the topology. After its next boot it "
                + "starts nothing, once it has learned of the revocation.");
    }

    private static async Task<Results<Ok<EnrollResponse>, ProblemHttpResult>> Enrol(EnrollRequest request, Enrolment enrolment, CancellationToken cancellationToken)
    {
        var answer = await enrolment.EnrolAsync(request, cancellationToken);
        return answer.Error is { } error ? Problems.Of(error) : TypedResults.Ok(answer.Value);
    }

    /// <summary>Says nothing about which agents exist: everyone gets a nonce.</summary>
    private static Ok<ChallengeResponse> Challenge(Guid agent, AgentNonces nonces) => TypedResults.Ok(new ChallengeResponse(nonces.New(agent)));

    private static async Task<Ok<IReadOnlyList<EnrollmentTokenInfo>>> Tokens(HttpContext http, EnrolmentTokens tokens) =>
        TypedResults.Ok(await tokens.NewestAsync(http.Actor(), http.RequestAborted));

    private static async Task<Results<Created<CreatedEnrollmentToken>, ProblemHttpResult>> CreateToken(
        NewEnrollmentToken body, HttpContext http, EnrolmentTokens tokens, NodeCommand command, ReadYourWrites replica,
        PublicAddress address)
    {
        await replica.CatchUpAsync(body.Cluster, http.RequestAborted);
        var terms = new EnrolmentTerms(body.Cluster, body.Kind, body.Minutes) { Node = body.Node, Machines = body.Machines };
        var created = await tokens.CreateAsync(http.Actor(), terms, http.RequestAborted);
        created = command.AddTo(created, address.UrlFor(http.Request));
        return created.Error is { } error ? Problems.Of(error) : TypedResults.Created((string?)null, created.Value);
    }

    private static async Task<Results<NoContent, ProblemHttpResult>> RevokeToken(Guid id, HttpContext http, EnrolmentTokens tokens)
    {
        var revoked = await tokens.RevokeAsync(http.Actor(), id, http.RequestAborted);
        return revoked.Error is { } error ? Problems.Of(error) : TypedResults.NoContent();
    }

    private static async Task<Results<NoContent, ProblemHttpResult>> Revoke(string cluster, string node,
        HttpContext http, AgentStore store, LiveClusters live, ClusterLoader loader, AdmissionService admission)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Problems.NoCluster(cluster);
        var revoked = await admission.InTurnAsync(cluster,
            async () => Answers.Ok(await store.RevokeAsync(http.Actor().Name, head.Id, cluster, node, http.RequestAborted)),
            http.RequestAborted);
        if (!revoked.Value)
            return Problems.NotFound($"No agent is enrolled for \"{node}\" of cluster \"{cluster}\".");
        await loader.ReadAgentsAsync(head.Id, http.RequestAborted);
        return TypedResults.NoContent();
    }

    /// <param name="Cluster">The name of the cluster that the node joins.</param>
    /// <param name="Node">Only this node may use it; null: any node of the topology.</param>
    /// <param name="Kind">agent; probe, which measures from a client's place; adopt, for a running cluster without a portal; or
    /// watch, for machines that add themselves to a cluster that other software runs.</param>
    /// <param name="Minutes">How long the token is valid.</param>
    /// <param name="Machines">Instead of a node: how many machines may run the same command. Default: one.</param>
    public sealed record NewEnrollmentToken(
        string Cluster, string? Node = null, string Kind = AgentKinds.Agent, int Minutes = DefaultMinutes, int? Machines = null);
}
