using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>The published JSON Schema of the topology, read for completion, the names of places and the reference.</summary>
public static class FormSchema
{
    public static readonly JsonObject Root = JsonNode.Parse(TopologySchema.Text)!.AsObject();

    /// <summary>The fields of an object, in the model's order.</summary>
    /// <param name="schema">Of the object.</param>
    /// <param name="value">The object: its kind decides where there are several.</param>
    public static IReadOnlyList<FormField> Fields(JsonObject schema, JsonObject value)
    {
        var chosen = Kinds(schema) is { Count: > 0 } kinds ? kinds.GetValueOrDefault((string?)value["kind"] ?? "") : schema;
        if (chosen?["properties"] is not JsonObject properties)
            return [];
        var required = (chosen["required"] as JsonArray ?? []).Select(r => (string?)r).ToHashSet(StringComparer.Ordinal);
        return [.. properties.Where(p => p.Value!["const"] is null).Select(p => Field(p.Key, Resolved(p.Value!.AsObject()), (string?)p.Value!["description"], required.Contains(p.Key)))];
    }

    /// <summary>The fields of an object whatever its kind.</summary>
    public static IEnumerable<FormField> Known(JsonObject schema) =>
        Kinds(schema) is { Count: > 0 } kinds ? kinds.Values.SelectMany(k => Fields(k, [])) : Fields(schema, []);

    /// <summary>The schemas of an object that comes in several kinds, by kind.</summary>
    public static IReadOnlyDictionary<string, JsonObject> Kinds(JsonObject schema) =>
        (schema["anyOf"] as JsonArray ?? []).Select(s => s!.AsObject()).ToDictionary(s => (string)s["properties"]!["kind"]!["const"]!, StringComparer.Ordinal);

    /// <summary>The schema of an entry of nested lists, such as <c>groups</c>, <c>resources</c>.</summary>
    public static JsonObject Entry(params string[] lists) =>
        lists.Aggregate(Root, (schema, list) => Known(schema).First(f => f.Name == list).Inner!);

    /// <summary>What an entry of that list is called: <c>virtual service</c>.</summary>
    public static string Title(JsonObject schema) => (string?)schema["title"] ?? "";

    /// <summary>An entry with nothing but what it must have.</summary>
    public static JsonObject Blank(JsonObject schema, string? kind = null)
    {
        var entry = new JsonObject();
        if (kind is not null)
            entry["kind"] = kind;
        foreach (var field in Fields(schema, entry).Where(f => f.Required))
        {
            entry[field.Name] = field.Kind switch
            {
                FieldKind.Number => 0,
                FieldKind.Switch => false,
                FieldKind.Choice => field.Choices[0],
                FieldKind.Words or FieldKind.Parts => new JsonArray(),
                FieldKind.Pairs or FieldKind.Part => new JsonObject(),
                _ => "",
            };
        }

        return entry;
    }

    private static FormField Field(string name, JsonObject schema, string? help, bool required)
    {
        var types = schema["type"] is JsonArray several ? several.Select(t => (string?)t).ToList() : [(string?)schema["type"]];
        var items = schema["items"] is JsonObject entries ? Resolved(entries) : null;
        var kind = schema["enum"] is not null ? FieldKind.Choice
            : types.Contains("boolean") ? FieldKind.Switch
            : types.Contains("integer") ? FieldKind.Number
            : types.Contains("array") ? (items?["properties"] ?? items?["anyOf"]) is null ? FieldKind.Words : FieldKind.Parts
            : types.Contains("object") ? schema["properties"] is null ? FieldKind.Pairs : FieldKind.Part
            : FieldKind.Text;
        JsonArray choices = kind == FieldKind.Switch ? ["true", "false"] : (schema["enum"] ?? items?["enum"]) as JsonArray ?? [];
        var valueTypes = (schema["additionalProperties"] as JsonObject)?["type"]?.ToJsonString();
        var optional = types.Contains("null") || choices.Contains(null);
        return new FormField(name, kind, help, required, optional, [.. choices.Select(c => (string?)c).OfType<string>()],
            kind == FieldKind.Parts ? items : kind == FieldKind.Part ? schema : null)
        {
            HoldsNumbers = valueTypes?.Contains("integer", StringComparison.Ordinal) == true,
        };
    }

    /// <summary>The exporter refers to what it has written before.</summary>
    private static JsonObject Resolved(JsonObject schema) =>
        (string?)schema["$ref"] is { } reference ? DocumentEditor.At(Root, reference.TrimStart('#'))!.AsObject() : schema;
}
