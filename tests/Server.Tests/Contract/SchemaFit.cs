using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>Validates a value against the part of JSON Schema that the portal's own description uses.</summary>
public sealed class SchemaFit(IReadOnlyDictionary<string, JsonNode?> schemas)
{
    /// <summary>The first place that does not fit, in words; null: it fits.</summary>
    public string? Misfit(JsonNode? schema, JsonNode? value, string place) =>
        Misfit(schema, JsonSerializer.SerializeToElement(value)) is { } misfit ? place + misfit : null;

    public string? Misfit(JsonNode? schema, JsonElement value)
    {
        if (Resolved(schema) is not JsonObject described)
            return schema?.GetValueKind() is JsonValueKind.False ? " is not described" : null;
        if (described["enum"] is JsonArray words && !words.Any(word => word!.ToString() == value.ToString()))
            return $": {value} is none of {words.ToJsonString()}";
        if (described["type"] is { } type && !HasType(type, (string?)described["format"], value))
            return $": {value.ValueKind} instead of {type.ToJsonString()} {described["format"]}";
        if (described["not"] is { } excluded && Misfit(excluded, value) is null)
            return ": another kind";
        return Choice(described["allOf"], value, static (fit, all) => fit == all)
            ?? Choice(described["oneOf"], value, static (fit, _) => fit == 1)
            ?? Choice(described["anyOf"], value, static (fit, _) => fit > 0)
            ?? value.ValueKind switch
            {
                JsonValueKind.Object => MisfitOf(described, value),
                JsonValueKind.Array => value.EnumerateArray()
                    .Select((item, i) => Misfit(described["items"], item) is { } misfit ? $"/{i}{misfit}" : null)
                    .FirstOrDefault(misfit => misfit is not null),
                _ => null,
            };
    }

    private JsonNode? Resolved(JsonNode? schema) =>
        (string?)(schema as JsonObject)?["$ref"] is { } reference ? schemas[reference[(reference.LastIndexOf('/') + 1)..]] : schema;

    private string? Choice(JsonNode? node, JsonElement value, Func<int, int, bool> isEnough)
    {
        if (node is not JsonArray choices)
            return null;
        var misfits = choices.Select(choice => Misfit(choice, value)).OfType<string>().ToList();
        return isEnough(choices.Count - misfits.Count, choices.Count) ? null : $" ({string.Join("; ", misfits)})";
    }

    private string? MisfitOf(JsonObject schema, JsonElement members)
    {
        if ((schema["required"] as JsonArray)?.FirstOrDefault(name => !members.TryGetProperty((string)name!, out _)) is { } missing)
            return $": {missing} is missing";
        foreach (var member in members.EnumerateObject())
        {
            var name = member.Name;
            var described = schema["properties"]?[name] ?? schema["additionalProperties"]
                ?? Resolved(schema["allOf"]?[0])?["properties"]?[name] ?? schema["unevaluatedProperties"];
            if (Misfit(described, member.Value) is { } misfit)
                return $"/{name}{misfit}";
        }

        return null;
    }

    private static bool HasType(JsonNode type, string? format, JsonElement value) => type is JsonArray several
        ? several.Any(one => HasType(one!, format, value))
        : ((string?)type, value.ValueKind) switch
        {
            ("integer", JsonValueKind.Number) => format == "int32" ? value.TryGetInt32(out _) : value.TryGetInt64(out _),
            ("string", JsonValueKind.String) => format != "date-time" || value.TryGetDateTimeOffset(out _),
            ("number", JsonValueKind.Number) or ("object", JsonValueKind.Object) or ("array", JsonValueKind.Array) => true,
            ("boolean", JsonValueKind.True or JsonValueKind.False) or ("null", JsonValueKind.Null) => true,
            _ => false,
        };
}
