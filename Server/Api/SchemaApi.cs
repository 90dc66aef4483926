using ClusterPortal.Server.Access;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>The form of a topology, for editors and checkers.</summary>
public static class SchemaApi
{
    private const string MediaType = "application/schema+json";

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/schema/topology.json", Get).WithTags("Topology").WithSummary("Get the JSON Schema of the topology")
            .RequireAuthorization(Roles.Viewer).WithMetadata(new FiltersClusters()).Produces<object>(contentType: MediaType);
        api.MapGet("/schema/topology-file.json", GetForFiles).WithTags("Topology").WithSummary("Get the JSON Schema of topology files")
            .RequireAuthorization(Roles.Viewer).WithMetadata(new FiltersClusters()).Produces<object>(contentType: MediaType);
    }

    private static ContentHttpResult GetForFiles() => TypedResults.Text(TopologyFileSchema.Text, MediaType);

    private static ContentHttpResult Get() => TypedResults.Text(TopologySchema.Text, MediaType);
}
