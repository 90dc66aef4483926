using Swashbuckle.AspNetCore.Swagger;
using Swashbuckle.AspNetCore.SwaggerUI;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>Swagger UI, set up so that an operation opens quickly.</summary>
internal static class SwaggerPage
{
    public static void Use(WebApplication app)
    {
        var edition = new SwaggerEdition();
        app.MapWhen(AsksForEdition, branch => branch.Run(http =>
        {
            var json = edition.For(http.Request, http.RequestServices.GetRequiredService<ISwaggerProvider>());
            return TypedResults.Text(json, "application/json; charset=utf-8").ExecuteAsync(http);
        }));
        app.UseSwaggerUI(o =>
        {
            o.SwaggerEndpoint("v1/ui.json", "ClusterPortal v1");
            o.DocumentTitle = "ClusterPortal API";
            o.DefaultModelsExpandDepth(0);
            // Each click draws every visible operation again, and highlighting makes an element of each word of an example.
            o.DocExpansion(DocExpansion.None);
            o.ConfigObject.AdditionalItems["syntaxHighlight"] = false;
            o.InjectJavascript("../_content/ClusterPortal.Client/swagger.js");
        });
    }

    private static bool AsksForEdition(HttpContext http) =>
        HttpMethods.IsGet(http.Request.Method) && http.Request.Path == "/swagger/v1/ui.json";
}
