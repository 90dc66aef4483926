using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Authorization;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>Describes the responses and their headers that follow from an endpoint's metadata.</summary>
internal sealed class ResponseDetails : IOperationFilter
{
    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        var metadata = context.ApiDescription.ActionDescriptor.EndpointMetadata;
        var responses = operation.Responses!;
        IOpenApiSchema SchemaOf(Type type) => context.SchemaGenerator.GenerateSchema(type, context.SchemaRepository);
        if (metadata.OfType<WantsIfMatch>().Any() && OperationDetails.Takes(operation, "dryRun"))
        {
            responses["200"].Description = "The new revision; with dryRun=true, the plan.";
            ((OpenApiMediaType)responses["200"].Content!["application/json"]).Schema =
                new OpenApiSchema { AnyOf = [SchemaOf(typeof(RevisionInfo)), SchemaOf(typeof(TopologyPlan))] };
        }
        else if (responses.Count > 1 && OperationDetails.Takes(operation, "dryRun"))
        {
            responses["200"].Description = "The result of dryRun=true. Nothing was changed.";
        }

        if (metadata.OfType<Streams>().FirstOrDefault()?.Data is { } data)
            responses["200"].Content!["text/event-stream"] = new OpenApiMediaType { Schema = SchemaOf(data) };
        foreach (var (status, description) in Errors(metadata))
        {
            var content = new Dictionary<string, IOpenApiMediaType>(StringComparer.Ordinal)
            {
                ["application/problem+json"] = new OpenApiMediaType { Schema = SchemaOf(typeof(ProblemDetails)) },
            };
            responses[status] = new OpenApiResponse { Description = description, Content = content };
        }

        foreach (var (status, response) in responses)
        {
            ((OpenApiResponse)response).Headers = Headers(operation, metadata, status).ToDictionary(
                name => name,
                IOpenApiHeader (name) => new OpenApiHeader { Description = Meaning(name), Schema = SchemaOf(typeof(string)) },
                StringComparer.Ordinal);
        }
    }

    private static IEnumerable<(string Status, string Description)> Errors(IList<object> metadata)
    {
        if (!metadata.OfType<IAllowAnonymous>().Any())
        {
            yield return ("401", "The token or session is missing or not valid.");
            yield return ("403", "Your role does not allow this operation.");
        }

        if (metadata.OfType<WantsIfMatch>().Any())
        {
            yield return ("409", "The request conflicts with the current state, or a staged rollout is in progress.");
            yield return ("412", "Someone else changed it first. changes lists what they changed, and ETag is the current version.");
            yield return ("428", "If-Match is missing.");
        }

        yield return ("429", "Too many requests. Retry-After gives the seconds to wait.");
        yield return ("default", "An error (RFC 9457) with a stable type. See docs/api.md.");
    }

    private static IEnumerable<string> Headers(OpenApiOperation operation, IList<object> metadata, string status)
    {
        // The 404 of a part has the ETag with which to add it.
        if (status is "412" || (status is "200" or "201" or "304" or "default" && metadata.OfType<GivesETag>().Any()))
            yield return "ETag";
        if (status is "202" || (status is "201" && metadata.OfType<GivesETag>().Any()))
            yield return "Location";
        if (status is "409" or "429" or "default")
            yield return "Retry-After";
        if (status is "401" or "429" || !metadata.OfType<TakesIdempotencyKey>().Any())
            yield break;
        yield return "Idempotency-Replayed";
        yield return UnusedParameters.Header;
        if (status is not "428" && OperationDetails.Takes(operation, "allow"))
            yield return AdmittedResults.Header;
    }

    private static string Meaning(string header) => header switch
    {
        "ETag" => "The current version, for If-Match. A dry run has none.",
        "Location" => "Where to read the result or its progress.",
        "Retry-After" => "The seconds to wait, if the same request may succeed later.",
        "Idempotency-Replayed" => "true: this is the stored response to an earlier request.",
        UnusedParameters.Header => "The query parameters that were ignored.",
        _ => "The worst impact, if there is any: stop, interruption or unknown.",
    };
}
