using ClusterPortal.Server.Agents;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Which client is on which real server. Clients' addresses are personal data, so a viewer does not get them.</summary>
public static class ConnectionsApi
{
    public static void Map(RouteGroupBuilder api) => api.MapGet("/clusters/{cluster}/virtual-services/{service}/connections", Connections)
        .WithTags("Status").WithSummary("Which client of a virtual service is on which real server").RequireAuthorization(Roles.Operator)
        .WithDescription("What ipvsadm -Lnc shows on the group's owner. limit: from 1 to 1000. The owner reads for at most 10 s; "
            + "end says whether the list is complete.");

    private static async Task<Results<Ok<ConnectionList>, ProblemHttpResult>> Connections(
        string cluster, string service, ConnectionService connections, CancellationToken cancellationToken,
        string? client = null, string? realServer = null, string? state = null, int limit = ConnectionFilter.UsualLimit)
    {
        var answer = await connections.ReadAsync(cluster, service, new(client, realServer, state, limit), cancellationToken);
        return answer.Error is { } error ? Problems.Of(error) : TypedResults.Ok(answer.Value);
    }
}
