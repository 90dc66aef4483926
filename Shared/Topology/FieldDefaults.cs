using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace ClusterPortal.Shared.Topology;

/// <summary>Asks the reader what it fills in for a field that is left out, so that no description can differ from it.</summary>
public static class FieldDefaults
{
    /// <summary>The defaults that a schema states: not the empty ones, and not objects, whose own fields have them.</summary>
    public static IEnumerable<(string Field, JsonNode Value)> Of(JsonTypeInfo type)
    {
        var unset = Unset(type);
        return type.Properties.Where(field => !IsRequired(field) && IsStated(unset[field.Name]))
            .Select(field => (field.Name, unset[field.Name]!.DeepClone()));
    }

    public static bool IsRequired(JsonPropertyInfo field) =>
        field is { IsRequired: true } or { AssociatedParameter: { HasDefaultValue: false, IsMemberInitializer: false } };

    /// <summary>What the reader makes of an object that has only its required fields.</summary>
    internal static JsonObject Unset(JsonTypeInfo type) => JsonSerializer.SerializeToNode(Blank(type).Deserialize(type), type)!.AsObject();

    private static bool IsStated(JsonNode? value) => value is JsonArray { Count: > 0 } || (value is JsonValue && value.ToString() != "");

    private static JsonNode Blank(JsonTypeInfo type) => type.Kind switch
    {
        JsonTypeInfoKind.Enumerable => new JsonArray(),
        JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary => new JsonObject(type.Properties.Where(IsRequired)
            .Select(field => KeyValuePair.Create<string, JsonNode?>(field.Name, Blank(type.Options.GetTypeInfo(field.PropertyType))))),
        _ when type.Type == typeof(bool) => JsonValue.Create(false),
        _ => type.Type.IsValueType ? JsonValue.Create(0) : JsonValue.Create(""),
    };
}
