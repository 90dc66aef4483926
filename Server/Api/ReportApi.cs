using ClusterPortal.Server.Live;
using ClusterPortal.Server.Support;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Api;

/// <summary>The archive for a support request.</summary>
public static class ReportApi
{
    private const string Gzip = "application/gzip";

    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/clusters/{cluster}/report", Get).WithTags("Status").WithSummary("Download a support report")
            .RequireAuthorization(Roles.Operator).Produces<byte[]>(contentType: Gzip)
            .WithDescription("A .tar.gz with the topology, problems and events, and each node's status, journal, addresses, routes "
                + "and IPVS table. Secrets are masked. It waits up to 30 s for the nodes.");

    private static async Task<IResult> Get(string cluster, LiveClusters live, SupportReport report, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Problems.NoCluster(cluster);
        var (name, content) = await report.WriteAsync(there, cancellationToken);
        return TypedResults.File(content, Gzip, name);
    }
}
