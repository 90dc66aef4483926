using Microsoft.OpenApi;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>
/// Swagger UI, and the edition of the OpenAPI document that it reads. With OpenAPI 3.1, Swagger UI parses the whole document again for
/// each operation that is opened, which takes seconds. It therefore gets the same description as OpenAPI 3.0.
/// </summary>
internal static class SwaggerPage
{
    public static void Use(WebApplication app)
    {
        app.UseSwagger(o =>
        {
            o.RouteTemplate = "swagger/{documentName}/ui.json";
            o.OpenApiVersion = OpenApiSpecVersion.OpenApi3_0;
            o.PreSerializeFilters.Add(ApiDescription.NameThisPortal);
            o.PreSerializeFilters.Add(static (document, _) => KeepAnnotations(document));
            o.PreSerializeFilters.Add(static (document, _) => ShowErrorBodyOnce(document));
        });
        app.UseSwaggerUI(o =>
        {
            o.SwaggerEndpoint("v1/ui.json", "ClusterPortal v1");
            o.DocumentTitle = "ClusterPortal API";
            o.DefaultModelsExpandDepth(0);
            // UseRequestInterceptor evaluates a string, which the content security policy forbids.
            o.InjectJavascript("../_content/ClusterPortal.Client/swagger.js");
        });
    }

    /// <summary>OpenAPI 3.0 has no list of examples, and ignores a description or a default beside a reference.</summary>
    private static void KeepAnnotations(OpenApiDocument document)
    {
        foreach (var schema in document.Components!.Schemas!.Values.OfType<OpenApiSchema>())
        {
            schema.Example = schema.Examples?.FirstOrDefault();
            schema.Examples = null;
            schema.Properties = schema.Properties?.ToDictionary(field => field.Key, field => Wrapped(field.Value), StringComparer.Ordinal);
        }
    }

    /// <summary>Every error has the body of the default response, and each copy of it would fill half a screen.</summary>
    private static void ShowErrorBodyOnce(OpenApiDocument document)
    {
        var responses = document.Paths.Values.SelectMany(path => path.Operations!.Values).SelectMany(operation => operation.Responses!);
        foreach (var error in responses.Where(response => response.Key.StartsWith('4')))
            error.Value.Content?.Remove("application/problem+json");
    }

    private static IOpenApiSchema Wrapped(IOpenApiSchema field) => field is OpenApiSchemaReference
        ? new OpenApiSchema { AllOf = [field], Description = field.Description, Default = field.Default }
        : field;
}
