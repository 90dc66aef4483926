using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ClusterPortal.Server.Api;

/// <summary>Says what each part of the API is about.</summary>
public sealed class TagDetails : IDocumentFilter
{
    private static readonly Dictionary<string, string> Descriptions = new(StringComparer.Ordinal)
    {
        ["Access"] = "Users, API tokens, sign-in and the audit log.",
        ["Actions"] = "Actions on a running cluster. Each is an operation that you can follow and cancel.",
        ["Agents"] = "Enrol and revoke the agents of nodes.",
        ["Clusters"] = "Create, list and delete clusters.",
        ["Events"] = "A cluster's events, paged or streamed.",
        ["Import"] = "Import and export the configuration of heartbeat, ldirectord, keepalived and ipvsadm.",
        ["Revisions"] = "The history of a topology: who changed what and why, and rollback.",
        ["Status"] = "Current and past status.",
        ["Topology"] = "A cluster's configuration as one document.",
        ["Topology parts"] = "Individual nodes, groups, services and other parts of a topology.",
        ["What if"] = "Predict the effect of a failure, or test it in a drill.",
    };

    public void Apply(OpenApiDocument swaggerDoc, DocumentFilterContext context)
    {
        ArgumentNullException.ThrowIfNull(swaggerDoc);
        foreach (var tag in swaggerDoc.Tags ?? new HashSet<OpenApiTag>())
            tag.Description = Descriptions[tag.Name!];
    }
}
