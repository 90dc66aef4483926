using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>Says what each part of the API is about, in the order in which Swagger UI shows them.</summary>
public sealed class TagDetails : IDocumentFilter
{
    private static readonly (string Name, string Description)[] Tags =
    [
        ("Clusters", "Create, list and delete clusters."),
        ("Status", "Current and past status."),
        ("Actions", "Actions on a running cluster. Each is an operation that you can follow and cancel."),
        ("Topology", "A cluster's configuration as one document."),
        ("Topology parts", "Individual nodes, groups, services and other parts of a topology."),
        ("Revisions", "The history of a topology: who changed what and why, and rollback."),
        ("Events", "A cluster's events, paged or streamed."),
        ("What if", "Predict the effect of a failure, or test it in a drill."),
        ("Import", "Import and export the configuration of heartbeat, ldirectord, keepalived and ipvsadm."),
        ("Agents", "Enrol and revoke the agents of nodes."),
        ("Access", "Users, API tokens, sign-in and the audit log."),
    ];

    public void Apply(OpenApiDocument swaggerDoc, DocumentFilterContext context)
    {
        swaggerDoc.Tags = Tags.Select(tag => new OpenApiTag { Name = tag.Name, Description = tag.Description }).ToHashSet();
    }
}
