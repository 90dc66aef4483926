using System.Globalization;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.Swagger;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>
/// The edition of the OpenAPI document that Swagger UI reads. With OpenAPI 3.1, Swagger UI parses the whole document again for
/// each operation that is opened, which takes seconds. It therefore gets the same description as OpenAPI 3.0.
/// </summary>
internal sealed class SwaggerEdition
{
    private readonly Lock _gate = new();
    private PathString _prefix;
    private string _json = "";

    /// <summary>Generating takes half a second, so the result is kept until a request has another path prefix.</summary>
    public string For(HttpRequest request, ISwaggerProvider generator)
    {
        lock (_gate)
        {
            if (_json.Length == 0 || !_prefix.Equals(request.PathBase, StringComparison.Ordinal))
                _json = Write(generator.GetSwagger("v1"), request);
            _prefix = request.PathBase;
            return _json;
        }
    }

    private static string Write(OpenApiDocument document, HttpRequest request)
    {
        ApiDescription.NameThisPortal(document, request);
        KeepAnnotations(document);
        foreach (var operation in document.Paths.Values.SelectMany(path => path.Operations!.Values))
            JoinErrors(operation.Responses!);
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        document.SerializeAsV3(new OpenApiJsonWriter(text, new OpenApiJsonWriterSettings { Terse = true }));
        return text.ToString();
    }

    /// <summary>OpenAPI 3.0 ignores a description or a default beside a reference.</summary>
    private static void KeepAnnotations(OpenApiDocument document)
    {
        foreach (var schema in document.Components!.Schemas!.Values.OfType<OpenApiSchema>())
            schema.Properties = schema.Properties?.ToDictionary(field => field.Key, field => Wrapped(field.Value), StringComparer.Ordinal);
    }

    /// <summary>Errors repeat the body and most headers of the default response, so each becomes a line of its description.</summary>
    private static void JoinErrors(OpenApiResponses responses)
    {
        var joined = responses["default"];
        var errors = responses.Where(response => response.Key.StartsWith('4')).OrderBy(error => error.Key, StringComparer.Ordinal).ToList();
        var lines = errors.Select(error => $"- **{error.Key}** {error.Value.Description}");
        joined.Description += "\n\n" + string.Join('\n', lines);
        foreach (var header in errors.SelectMany(error => error.Value.Headers!))
            joined.Headers!.TryAdd(header.Key, header.Value);
        foreach (var error in errors)
            responses.Remove(error.Key);
    }

    private static IOpenApiSchema Wrapped(IOpenApiSchema field) => field is OpenApiSchemaReference
        ? new OpenApiSchema { AllOf = [field], Description = field.Description, Default = field.Default }
        : field;
}
