using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>Gives every schema of the API's description an example that fits it, made from its own members.</summary>
public sealed class SchemaExamples : IDocumentFilter
{
    private const int MostDepth = 3;

    /// <summary>What people would expect to see, by the member's name.</summary>
    private static readonly Dictionary<string, string> Words = new(StringComparer.OrdinalIgnoreCase)
    {
        ["name"] = "lb1",
        ["node"] = "lb1",
        ["nodes"] = "lb1",
        ["peer"] = "lb2",
        ["cluster"] = "web",
        ["group"] = "vip",
        ["service"] = "http",
        ["realServer"] = "192.0.2.21:80",
        ["address"] = "192.0.2.100",
        ["addresses"] = "192.0.2.100",
        ["path"] = "lan",
        ["interface"] = "eth0",
        ["role"] = "operator",
        ["etag"] = "\"12-0123456789ab\"",
        ["why"] = "one more web server",
        ["by"] = "ada",
        ["kind"] = "standby",
        ["pointer"] = "/nodes/lb1/priority",
        ["scheduler"] = "wlc",
        ["from"] = "lb1",
        ["to"] = "lb2",
        ["target"] = "lb2",
        ["partition"] = "lb1",
        ["members"] = "lb1",
    };

    public void Apply(OpenApiDocument swaggerDoc, DocumentFilterContext context)
    {
        var schemas = swaggerDoc.Components?.Schemas ?? new Dictionary<string, IOpenApiSchema>(StringComparer.Ordinal);
        foreach (var (name, schema) in schemas)
        {
            if (schema is OpenApiSchema own && Sample(schemas, own, name, 0) is { } sample)
                own.Examples = [sample];
        }
    }

    private static JsonNode? Sample(IDictionary<string, IOpenApiSchema> schemas, IOpenApiSchema schema, string name, int depth)
    {
        if (schema.Default is { } usual)
            return usual.DeepClone();
        if (schema is OpenApiSchemaReference { Reference.Id: { } id })
            schema = schemas[id];
        if (schema.Enum is { Count: > 0 } values)
            return values[0]?.DeepClone();
        if ((schema.AnyOf ?? schema.OneOf) is { Count: > 0 } choices)
            return Sample(schemas, choices[0], name, depth);
        var type = schema.Type ?? JsonSchemaType.Object;
        if (type.HasFlag(JsonSchemaType.Array))
            return depth < MostDepth && schema.Items is { } items ? new JsonArray(Sample(schemas, items, name, depth + 1)) : [];
        if (type.HasFlag(JsonSchemaType.Object))
            return Members(schemas, schema, depth);
        return type switch
        {
            _ when type.HasFlag(JsonSchemaType.Boolean) => true,
            _ when type.HasFlag(JsonSchemaType.Integer) => name.Contains("port", StringComparison.OrdinalIgnoreCase) ? 80 : 1,
            _ when type.HasFlag(JsonSchemaType.Number) => 12.5,
            _ => Text(schema.Format, name),
        };
    }

    /// <summary>Deep down only what must be there.</summary>
    private static JsonObject Members(IDictionary<string, IOpenApiSchema> schemas, IOpenApiSchema schema, int depth)
    {
        var members = schema.AllOf is [var parent] ? Sample(schemas, parent, "", depth)!.AsObject() : [];
        if (schema.Discriminator is { } kinds)
            members[kinds.PropertyName!] = kinds.Mapping!.Keys.First();
        foreach (var (field, other) in schema.Not?.Properties?.ToList() ?? [])
            members[field] = other.Not!.Enum![0].DeepClone();
        foreach (var (name, member) in schema.Properties ?? new Dictionary<string, IOpenApiSchema>(StringComparer.Ordinal))
        {
            if (depth < MostDepth || schema.Required?.Contains(name) == true)
                members[name] ??= Sample(schemas, member, name, depth + 1);
        }

        if (members.Count == 0 && depth < MostDepth && schema.AdditionalProperties is { } more)
            members["group"] = Sample(schemas, more, "group", depth + 1);
        return members;
    }

    private static string Text(string? format, string name) => format switch
    {
        "date-time" => "2026-12-18T10:00:00Z",
        "uuid" => "3f2b8c1e-5d0a-4c77-9a51-0c2d7e6f8b90",
        "uri" => "https://portal.example/",
        "byte" => "a2VlcGFsaXZlIDIK",
        _ => Words.GetValueOrDefault(name, "text"),
    };
}
