using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>An OpenAPI document as lines that do not depend on its prose, the order of lists, or how it composes its schemas.</summary>
internal static class ApiPromises
{
    private const string Schemas = "/components/schemas/";

    private static readonly string[] Prose = ["description", "summary", "example", "examples"];

    /// <summary>Every release refused a request without these, but up to 0.4.0 the document did not say so.</summary>
    private static readonly string[] AlwaysRequired =
    [
        "Credentials name password", "DemonstrationRequest node verb", "DrillPlan name steps", "DrillStep cuts name seconds",
        "EnrollRequest node publicKey token", "FallbackServer address port", "GroupConstraint group kind", "ImportFile content name",
        "ImportVoter address name", "LinkCut from to", "NewEnrollmentToken cluster", "NewToken name role", "NodeAddress address path",
        "NodeCondition kind", "NodePreference node score", "OperationRequest kind", "PingLoss group node", "RecipientRequest recipient",
        "SaveUser role", "ScoreRange highest lowest", "SilenceRequest minutes",
    ];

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

    /// <summary>Up to 0.4.0, the document forbade a dry run without If-Match, a partial patch, and a condition's own fields.</summary>
    public static bool WasTooStrict(string line) =>
        line.EndsWith("/If-Match/required = true", StringComparison.Ordinal)
        || (line.Contains("/patch/requestBody/", StringComparison.Ordinal) && line.Contains("/schema/$ref", StringComparison.Ordinal))
        || line == Schemas + "NodeCondition/additionalProperties = false";

    public static bool WasAlwaysRequired(string line) => AlwaysRequired.Select(entry => entry.Split(' '))
        .Any(words => words.Skip(1).Any(field => line == $"{Schemas}{words[0]}/required = \"{field}\""));

    private static IEnumerable<string> Lines(JsonNode? node, string path) => node switch
    {
        JsonObject members => members
            .Where(m => path.EndsWith("/properties", StringComparison.Ordinal) || !Prose.Contains(m.Key, StringComparer.Ordinal))
            .SelectMany(m => m.Key is "oneOf" or "anyOf"
                ? m.Value!.AsArray().SelectMany(choice => Lines(choice, path))
                : Lines(m.Value, $"{path}/{m.Key}")).Prepend(path),
        JsonArray items => items.SelectMany(i => Lines(i, i is JsonObject named ? $"{path}/{named["name"]}" : path)),
        _ => [$"{path} = {node?.ToJsonString()}"],
    };
}
