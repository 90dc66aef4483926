using System.Net;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.Swagger;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>One operation as the OpenAPI document describes it.</summary>
public sealed record ApiOperation(string Method, string Path, JsonObject Description)
{
    public bool IsWrite => Method != "GET";

    public JsonObject? Body => Description["requestBody"]?["content"]?["application/json"]?["example"]?.AsObject();

    /// <summary>Null: this status is not described.</summary>
    public JsonNode? Response(HttpStatusCode status) =>
        Description["responses"]![$"{(int)status}"] ?? ((int)status >= 400 ? Description["responses"]!["default"] : null);

    public bool WantsIfMatch => Parameters.Any(p => p?["name"]?.ToString() == "If-Match");

    /// <summary>Its ETag is that of the cluster's topology.</summary>
    public bool IsOfCluster => Path.Contains("{cluster}", StringComparison.Ordinal);

    public IEnumerable<JsonNode?> Parameters => Description["parameters"]?.AsArray() ?? [];

    /// <summary>The path with every name in its place.</summary>
    public string Url(string cluster, Func<string, string> value)
    {
        var url = Path.Replace("{cluster}", cluster, StringComparison.Ordinal);
        foreach (var parameter in Parameters.Where(p => p!["in"]!.ToString() == "path").Select(p => p!["name"]!.ToString()))
            url = url.Replace($"{{{parameter}}}", Uri.EscapeDataString(value(parameter)), StringComparison.Ordinal);
        return url;
    }

    public override string ToString() => $"{Method} {Path}";
}

/// <summary>The portal's own description of its API.</summary>
public sealed class ApiDocument(JsonObject document)
{
    public const string Place = "/swagger/v1/swagger.json";

    private static readonly Lazy<ApiDocument> Generated = new(Generate);

    public static ApiDocument Current => Generated.Value;

    /// <value>What reads first, what deletes last: the parts before the whole.</value>
    public IReadOnlyList<ApiOperation> Operations { get; } =
        [.. document["paths"]!.AsObject()
            .SelectMany(p => p.Value!.AsObject().Select(m => new ApiOperation(m.Key.ToUpperInvariant(), p.Key, m.Value!.AsObject())))
            .OrderBy(o => o.Method switch { "GET" => 0, "POST" => 1, "PUT" => 2, "PATCH" => 3, _ => 4 })
            .ThenByDescending(o => o.Method == "DELETE" ? o.Path.Length : 0)];

    public IReadOnlyDictionary<string, JsonNode?> Schemas { get; } = document["components"]!["schemas"]!.AsObject().ToDictionary(s => s.Key, s => s.Value);

    public string Text { get; } = document.ToJsonString();

    public SchemaFit Fit => new(Schemas);

    public ApiOperation? OperationOf(HttpRequestMessage request)
    {
        var asked = request.RequestUri!.AbsolutePath.TrimEnd('/').Split('/');
        return Operations.FirstOrDefault(o => o.Method == request.Method.Method && o.Path.AsSpan().Count('/') == asked.Length - 1
            && o.Path.Split('/').Zip(asked)
                .All(s => s.First is ['{', ..] || s.First.Equals(s.Second, StringComparison.OrdinalIgnoreCase)));
    }

    /// <summary>From a portal that is never started, so that it needs no database and no token.</summary>
    private static ApiDocument Generate()
    {
        var builder = WebApplication.CreateBuilder();
        DataServices.Add(builder.Services, "Host=/nonexistent");
        PortalServices.Add(builder.Services, builder.Configuration);
        using var app = builder.Build();
        app.UseRouting().UseEndpoints(Api.ApiRoutes.Map);
        using var text = new StringWriter();
        app.Services.GetRequiredService<ISwaggerProvider>().GetSwagger("v1").SerializeAsV31(new OpenApiJsonWriter(text));
        return new(JsonNode.Parse(text.ToString())!.AsObject());
    }
}
