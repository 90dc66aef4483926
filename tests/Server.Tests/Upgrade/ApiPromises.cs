using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>An OpenAPI document as lines that do not depend on its prose, the order of lists, or how it composes its schemas.</summary>
internal static class ApiPromises
{
    private const string Schemas = "/components/schemas/";

    private static readonly string[] Prose = ["description", "summary", "example", "examples"];

    public static HashSet<string> Of(JsonObject document)
    {
        var lines = Lines(document, "").ToHashSet(StringComparer.Ordinal);
        var schemas = document["components"]!["schemas"]!.AsObject();
        foreach (var (name, schema) in schemas.Where(named => named.Value!["allOf"] is not null))
        {
            lines.UnionWith(Lines(schemas[schema!["allOf"]![0]!["$ref"]!.ToString().Split('/')[^1]], Schemas + name));
            lines.UnionWith(Lines(schema["not"]!["properties"]!["kind"]!["not"], $"{Schemas}{name}/properties/kind"));
            lines.UnionWith(Lines(schema["unevaluatedProperties"], $"{Schemas}{name}/additionalProperties"));
        }

        return lines;
    }

    private static IEnumerable<string> Lines(JsonNode? node, string path) => node switch
    {
        JsonObject members => members
            .Where(m => path.EndsWith("/properties", StringComparison.Ordinal) || !Prose.Contains(m.Key, StringComparer.Ordinal))
            .SelectMany(m => m.Key is "oneOf" or "anyOf"
                ? m.Value!.AsArray().SelectMany(choice => Lines(choice, path))
                : Lines(m.Value, $"{path}/{m.Key}")).Prepend(path),
        JsonArray items => items.SelectMany(i => Lines(i, i is JsonObject named ? $"{path}/{named["name"]}" : path)),
        // Patch versions of OpenAPI only clarify its text, and its specification tells tools to treat them alike.
        _ when path == "/openapi" => [$"{path} = {Version.Parse($"{node}").ToString(2)}"],
        _ => [$"{path} = {node?.ToJsonString()}"],
    };
}
