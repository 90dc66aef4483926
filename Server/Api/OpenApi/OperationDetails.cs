using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Authorization;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>Describes an endpoint's request: its parameters, headers and examples.</summary>
public sealed class OperationDetails : IOperationFilter
{
    private static readonly Dictionary<string, string> Parameters = new(StringComparer.Ordinal)
    {
        ["cluster"] = "The cluster's name.",
        ["name"] = "The item's name. For a real server without one, its address:port.",
        ["group"] = "The group's name.",
        ["service"] = "The virtual service's name.",
        ["realServer"] = "Only this real server, as address:port.",
        ["client"] = "Only this client address, or the clients in this network.",
        ["state"] = "Only connections in this state of IPVS, such as ESTABLISHED.",
        ["hours"] = "The length of the range, from 1 to 168.",
        ["node"] = "A node's name, as in uname -n.",
        ["number"] = "The revision's number.",
        ["operation"] = "The operation's id.",
        ["limit"] = "The maximum number of results.",
        ["cursor"] = "The cursor that the previous page returned.",
        ["before"] = "Return only entries older than this.",
        ["since"] = "Stream the revisions after this one. Default: the newest.",
        ["from"] = "For a revision: the one to compare with, by default the previous one. "
            + "For a report: the start of its period (RFC 3339), by default 30 days before its end.",
        ["to"] = "The end of the report's period (RFC 3339). Default: now.",
        ["revision"] = "The revision's number. Default: the newest.",
        ["format"] = "One of the formats listed above.",
        ["kind"] = "Only events of this kind.",
        ["severity"] = "The minimum severity: debug, info, warning or error.",
        ["id"] = "The token's id.",
        ["agent"] = "The id that the agent received at enrolment.",
        ["notBefore"] = "List only events from this time on (RFC 3339). A stream uses Last-Event-ID instead.",
        ["at"] = "Return the state at this past time (RFC 3339).",
        ["brief"] = "With dryRun=true, list only the lines with a warning or an error, and the first other line of each file.",
        ["dryRun"] = "Change nothing, and return what would happen instead: for a change or an action, a TopologyPlan.",
        ["trial"] = "Roll the change out node by node, and roll it back if it causes a failure.",
        ["allow"] = "The worst effect that you accept: none, interruption (restarts and moves) or stop. "
            + "By default, only what the request names may stop. A worse effect gets 409 with impacts, and nothing is changed.",
        ["accept"] = "The consent of the plan that you have seen. If the request would now do anything worse, it gets 409.",
        ["keep"] = "Keep today's drains, maintenance, stops and nodes out of service. unlisted: unless the document sets those fields. "
            + "all: whatever it says. Default: all for an unchanged YAML export, and otherwise unlisted.",
        ["force"] = "Proceed even if VIPs are up.",
        ["planned"] = "true: only planned moves. false: only the other incidents.",
        ["subject"] = "Only those of this group or virtual service.",
    };

    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        var endpoint = context.ApiDescription;
        var metadata = endpoint.ActionDescriptor.EndpointMetadata;
        operation.OperationId = IdOf(endpoint.HttpMethod!, endpoint.RelativePath!);
        operation.Description ??= operation.Summary + ".";
        AddRouteParameters(operation, endpoint.RelativePath!);
        foreach (var parameter in (operation.Parameters ?? []).OfType<OpenApiParameter>())
            parameter.Description ??= Parameters.GetValueOrDefault(parameter.Name ?? "");
        if (metadata.OfType<IAllowAnonymous>().Any())
            operation.Security = [];
        AddHeaders(operation, metadata);
        AddExamples(operation, metadata);
        // With the part's own schema, a generated client would send every default, and so reset the other fields.
        foreach (var patch in HttpMethods.IsPatch(endpoint.HttpMethod!) ? BodiesOf(operation) : [])
        {
            patch.Schema = new OpenApiSchema
            {
                Type = JsonSchemaType.Object,
                AdditionalProperties = new OpenApiSchema(),
                Description = "Only the fields to change, named as in PUT. null restores a field's default.",
            };
        }
    }

    internal static bool Takes(OpenApiOperation operation, string parameter) => operation.Parameters!.Any(p => p.Name == parameter);

    private static void AddHeaders(OpenApiOperation operation, IList<object> metadata)
    {
        if (metadata.OfType<WantsIfMatch>().FirstOrDefault() is { } wants)
        {
            var plans = Takes(operation, "dryRun");
            AddHeader(operation, "If-Match", "The ETag of the version that you are changing, with its quotes."
                + (plans ? " Required unless dryRun=true." : ""), required: !wants.OrNew && !plans);
            if (wants.OrNew)
                AddHeader(operation, "If-None-Match", "Send * instead of If-Match to create a new item.");
        }

        if (metadata.OfType<TakesReason>().Any())
            AddHeader(operation, Requests.WhyHeader, "The reason for the change, stored in the revision and the audit log.");
        if (metadata.OfType<TakesIdempotencyKey>().Any())
            AddHeader(operation, "Idempotency-Key", "A unique value of your choice. A request that is repeated with it runs only once.");
        if (metadata.OfType<Streams>().Any())
            AddHeader(operation, "Last-Event-ID", "The id of the last event that you received. The stream resumes after it.");
        if (metadata.OfType<TakesIfNoneMatch>().FirstOrDefault() is { } takes)
            AddHeader(operation, "If-None-Match", takes.Description);
    }

    private static IEnumerable<OpenApiMediaType> BodiesOf(OpenApiOperation operation) =>
        operation.RequestBody!.Content!.Values.Cast<OpenApiMediaType>();

    private static void AddExamples(OpenApiOperation operation, IList<object> metadata)
    {
        if (metadata.OfType<BodyExample>().FirstOrDefault() is { } example)
        {
            foreach (var body in BodiesOf(operation))
                body.Example = JsonNode.Parse(example.Json);
        }

        foreach (var parameter in operation.Parameters!.OfType<OpenApiParameter>())
        {
            if (metadata.OfType<ParameterExample>().LastOrDefault(own => own.Name == parameter.Name) is { } given)
                parameter.Example = given.Value;
            else if (parameter.In is ParameterLocation.Path)
                parameter.Example = Examples.InPath(parameter.Name!);
            else if (parameter.Name == "dryRun" && metadata.OfType<WantsIfMatch>().Any())
                parameter.Example = true; // no example can know the ETag
        }
    }

    /// <summary><c>get-clusters-cluster-status</c>: unique, since method and path are.</summary>
    private static string IdOf(string method, string path) =>
        $"{method.ToLowerInvariant()}-{string.Join('-', path.Split('/', StringSplitOptions.RemoveEmptyEntries).Skip(2).Select(s => s.Trim('{', '}').Split(':')[0]))}";

    /// <summary>Names of the path that an endpoint reads from the route itself.</summary>
    private static void AddRouteParameters(OpenApiOperation operation, string path)
    {
        operation.Parameters ??= [];
        foreach (var name in path.Split('/').Where(s => s.StartsWith('{')).Select(s => s.Trim('{', '}').Split(':')[0]).Where(n => operation.Parameters.All(p => p.Name != n)).ToList())
            operation.Parameters.Add(new OpenApiParameter { Name = name, In = ParameterLocation.Path, Required = true, Schema = new OpenApiSchema { Type = JsonSchemaType.String } });
    }

    private static void AddHeader(OpenApiOperation operation, string name, string description, bool required = false)
    {
        operation.Parameters ??= [];
        operation.Parameters.Add(new OpenApiParameter { Name = name, In = ParameterLocation.Header, Description = description, Required = required, Schema = new OpenApiSchema { Type = JsonSchemaType.String } });
    }
}
