using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ClusterPortal.Server.Api;

/// <summary>An example of an endpoint's request body, as JSON text.</summary>
public sealed record BodyExample(string Json);

/// <summary>The endpoint wants If-Match.</summary>
/// <param name="OrNew">Or If-None-Match: * for what is not there yet.</param>
public sealed record WantsIfMatch(bool OrNew = false);

/// <summary>The endpoint honours an Idempotency-Key.</summary>
public sealed record TakesIdempotencyKey;

/// <summary>The endpoint is a dry run in any case.</summary>
public sealed record ChangesNothing;

/// <summary>The endpoint keeps why something is changed.</summary>
public sealed record TakesReason;

/// <summary>What a 200 may hold besides what the endpoint's signature says.</summary>
public sealed record AlsoAnswers(Type Type);

/// <summary>The endpoint answers a stream that can be taken up again.</summary>
public sealed record Streams;

/// <summary>Writes what an endpoint's metadata says into its description, and what is the same for all of them.</summary>
public sealed class OperationDetails : IOperationFilter
{
    private static readonly Dictionary<string, string> Parameters = new(StringComparer.Ordinal)
    {
        ["cluster"] = "The cluster's name.",
        ["name"] = "The item's name. For a real server, its address:port.",
        ["group"] = "The group's name.",
        ["service"] = "The virtual service's name.",
        ["realServer"] = "One real server, as address:port. By default the eight busiest.",
        ["hours"] = "The length of the range, from 1 to 168.",
        ["node"] = "A node's name, as in uname -n.",
        ["number"] = "The revision's number.",
        ["operation"] = "The operation's id.",
        ["limit"] = "The maximum number of results.",
        ["cursor"] = "The cursor that the previous page returned.",
        ["before"] = "Return only entries older than this.",
        ["since"] = "Stream the revisions after this one. Default: the newest.",
        ["from"] = "The revision to compare with. Default: the previous one.",
        ["revision"] = "The revision's number. Default: the newest.",
        ["format"] = "One of the formats listed above.",
        ["kind"] = "Only events of this kind.",
        ["severity"] = "The minimum severity: debug, info, warning or error.",
        ["id"] = "The token's id.",
        ["agent"] = "The id that the agent received at enrolment.",
        ["notBefore"] = "List only events from this time on (RFC 3339). A stream uses Last-Event-ID instead.",
        ["at"] = "Return the state at this past time (RFC 3339).",
        ["dryRun"] = "Change nothing, and return what would happen instead: for a change or an action, a TopologyPlan.",
        ["trial"] = "Roll the change out node by node, and roll it back if it causes a failure.",
        ["allow"] = "The worst effect that you accept: none, interruption (restarts and moves) or stop (the default). "
            + "A worse one gets 409 with impacts, and nothing is changed.",
        ["accept"] = "The consent of the plan that you have seen. If the request would now do anything worse, it gets 409.",
        ["force"] = "Proceed even if VIPs are up.",
    };

    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        ArgumentNullException.ThrowIfNull(operation);
        ArgumentNullException.ThrowIfNull(context);
        var endpoint = context.ApiDescription;
        var metadata = endpoint.ActionDescriptor.EndpointMetadata;
        operation.OperationId = IdOf(endpoint.HttpMethod!, endpoint.RelativePath!);
        operation.Description ??= operation.Summary + ".";
        AddRouteParameters(operation, endpoint.RelativePath!);
        foreach (var parameter in (operation.Parameters ?? []).OfType<OpenApiParameter>())
            parameter.Description ??= Parameters.GetValueOrDefault(parameter.Name ?? "");
        if (metadata.OfType<BodyExample>().FirstOrDefault() is { } example && operation.RequestBody?.Content is { } content)
        {
            foreach (var body in content.Values.OfType<OpenApiMediaType>())
                body.Example = JsonNode.Parse(example.Json);
        }

        operation.Responses ??= [];
        if (metadata.OfType<AlsoAnswers>().FirstOrDefault() is { } also && operation.Responses["200"].Content?["application/json"] is OpenApiMediaType json)
            json.Schema = new OpenApiSchema { OneOf = [json.Schema!, context.SchemaGenerator.GenerateSchema(also.Type, context.SchemaRepository)] };
        if (metadata.OfType<IAllowAnonymous>().Any())
        {
            operation.Security = [];
        }
        else
        {
            Refuse(operation, context, StatusCodes.Status401Unauthorized, "The token or session is missing or not valid.");
            Refuse(operation, context, StatusCodes.Status403Forbidden, "Your role does not allow this operation.");
        }

        if (metadata.OfType<WantsIfMatch>().FirstOrDefault() is { } wants)
        {
            AddHeader(operation, "If-Match", "The ETag of the version that you are changing.", required: !wants.OrNew);
            if (wants.OrNew)
                AddHeader(operation, "If-None-Match", "Send * instead of If-Match to create a new item.", required: false);
            Refuse(operation, context, StatusCodes.Status409Conflict, "The request conflicts with the current state, or a staged rollout is in progress.");
            Refuse(operation, context, StatusCodes.Status412PreconditionFailed, "Someone else changed it first. changes lists what they changed, and ETag is the current version.");
            Refuse(operation, context, StatusCodes.Status428PreconditionRequired, "If-Match is missing.");
        }

        if (metadata.OfType<TakesReason>().Any())
            AddHeader(operation, Requests.WhyHeader, "The reason for the change, stored in the revision and the audit log.", required: false);
        if (metadata.OfType<TakesIdempotencyKey>().Any())
            AddHeader(operation, "Idempotency-Key", "A unique value of your choice. A request that is repeated with the same key is executed only once.", required: false);
        if (metadata.OfType<Streams>().Any())
            AddHeader(operation, "Last-Event-ID", "The id of the last event that you received. The stream resumes after it.", required: false);
        Refuse(operation, context, StatusCodes.Status429TooManyRequests, "Too many requests. Retry-After gives the seconds to wait.");
        Refuse(operation, context, null, "An error (RFC 9457) with a stable type. See docs/api.md.");
    }

    private static void Refuse(OpenApiOperation operation, OperationFilterContext context, int? status, string description) =>
        operation.Responses![status?.ToString(CultureInfo.InvariantCulture) ?? "default"] = new OpenApiResponse
        {
            Description = description,
            Content = new Dictionary<string, OpenApiMediaType>(StringComparer.Ordinal) { ["application/problem+json"] = new OpenApiMediaType { Schema = context.SchemaGenerator.GenerateSchema(typeof(ProblemDetails), context.SchemaRepository) } },
        };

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

    private static void AddHeader(OpenApiOperation operation, string name, string description, bool required)
    {
        operation.Parameters ??= [];
        operation.Parameters.Add(new OpenApiParameter { Name = name, In = ParameterLocation.Header, Description = description, Required = required, Schema = new OpenApiSchema { Type = JsonSchemaType.String } });
    }
}
