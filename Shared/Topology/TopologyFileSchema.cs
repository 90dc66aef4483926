using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Topology;

/// <summary>The schema for editors: <see cref="TopologySchema"/> and what only a user's file has, such as secret references.</summary>
public static class TopologyFileSchema
{
    private static readonly Lazy<string> Made = new(Make);

    public static string Text => Made.Value;

    private static string Make()
    {
        var schema = JsonNode.Parse(TopologySchema.Text)!.AsObject();
        Widen(schema);
        schema["patternProperties"] = new JsonObject { ["^" + YamlSpelling.Extension] = true };
        schema["$defs"] = JsonNode.Parse($$"""
            {
              "textOrSecret": {
                "type": ["string", "number", "boolean", "null", "object"],
                "properties": {
                  "{{SecretReference.FromEnv}}": { "description": "The environment variable that holds the secret.", "type": "string" },
                  "{{SecretReference.FromFile}}": { "description": "The file that holds the secret.", "type": "string" }
                },
                "additionalProperties": false, "minProperties": 1, "maxProperties": 1
              }
            }
            """);
        return schema.ToJsonString(new JsonSerializerOptions(CanonicalJson.Model.Options) { WriteIndented = true }) + "\n";
    }

    private static void Widen(JsonNode? node)
    {
        if (node is not JsonObject schema)
            return;
        foreach (var inner in (schema["anyOf"] as JsonArray ?? []).Append(schema["items"]))
            Widen(inner);
        foreach (var (name, field) in schema["properties"] as JsonObject ?? [])
        {
            Widen(field);
            if (name is "statuses" or "receive")
                field!["type"]?.AsArray().Add((JsonNode)"number");
            var text = name switch
            {
                "password" or "secret" => field,
                "parameters" => field!["additionalProperties"],
                "webhooks" or "command" or "arguments" or "fallbackCommand" or "attach" or "start" or "stop" or "monitor" =>
                    field!["items"],
                _ => null,
            };
            if (text?.AsObject().Remove("type") == true)
                text["$ref"] = "#/$defs/textOrSecret";
        }
    }
}
