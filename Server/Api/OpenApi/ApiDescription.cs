using Microsoft.OpenApi;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>The OpenAPI document and its page, for those who are signed in.</summary>
public static class ApiDescription
{
    public static void Add(IServiceCollection services)
    {
        services.AddEndpointsApiExplorer();
        services.AddSwaggerGen(o =>
        {
            o.SwaggerDoc("v1", new OpenApiInfo
            {
                Title = "ClusterPortal",
                Version = "v1",
                Description = "One control plane for Linux high availability and layer-4 load balancing. Errors are problem+json. "
                    + "To change a resource, send its ETag in If-Match. Any write may carry an Idempotency-Key. "
                    + "A response leaves out the fields that are null. The examples use the demo's cluster.\n\n"
                    + "Outside the browser, send the header `Authorization: Bearer YOUR_TOKEN`. "
                    + "Create a token under Administration. Generate clients from `/swagger/v1/swagger.json`.",
                Contact = new OpenApiContact { Name = "Whoever runs this portal" },
            });
            o.AddServer(new OpenApiServer { Url = "/", Description = "This portal" });
            o.AddSecurityDefinition("token", new OpenApiSecurityScheme { Type = SecuritySchemeType.Http, Scheme = "bearer", Description = "An API token: cp_id_secret." });
            o.AddSecurityRequirement(document => new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference("token", document)] = [] });
            o.SupportNonNullableReferenceTypes();
            o.OrderActionsBy(static endpoint => endpoint.RelativePath!.EndsWith("/status", StringComparison.Ordinal) ? "0" : "1");
            o.OperationFilter<OperationDetails>();
            o.OperationFilter<ResponseDetails>();
            o.DocumentFilter<ApiSchemas>();
            o.DocumentFilter<SchemaExamples>();
            o.DocumentFilter<TagDetails>();
        });
    }

    public static void Use(WebApplication app)
    {
        app.UseSwagger(o =>
        {
            o.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
            o.PreSerializeFilters.Add(NameThisPortal);
        });
        SwaggerPage.Use(app);
    }

    /// <summary>Behind a reverse proxy, the portal's routes may have a prefix.</summary>
    internal static void NameThisPortal(OpenApiDocument document, HttpRequest request) => document.Servers =
        [new OpenApiServer { Url = request.PathBase.Value is { Length: > 0 } prefix ? prefix : "/", Description = "This portal" }];
}
