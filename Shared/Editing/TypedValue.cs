using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;
using YamlDotNet.Core;

namespace ClusterPortal.Shared.Editing;

/// <summary>One value from a command line, which is read as a topology file would read it in the same place.</summary>
public sealed class TypedValue
{
    private readonly YamlValue _value;

    /// <summary>JSON keeps its meaning. Text without a leading bracket or quote is taken whole, also with a colon or a # in it.</summary>
    /// <exception cref="FormatException">It begins like a list, an object or quoted text, and is none.</exception>
    public TypedValue(string text)
    {
        try
        {
            _value = Of(JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false }));
        }
        catch (JsonException)
        {
            _value = text is ['{' or '[' or '"', ..] ? Yaml.Read(text) : Quoted(text);
        }
    }

    /// <summary>The fields that the value gives its owner. An address with a prefix length gives two.</summary>
    public JsonObject AsField(JsonObject owner, string field) => Spelled(owner, Member(owner, field, _value)).AsObject();

    public JsonNode? AsEntry(JsonArray list) => Spelled(list, new YamlSequence(Mark.Empty, [_value]))[0]?.DeepClone();

    /// <summary>The field decides what a scalar is, so the reader gets a document that has only the way to this place.</summary>
    private static JsonNode Spelled(JsonNode place, YamlValue content)
    {
        var way = new Stack<JsonNode>();
        for (var node = place; node.Parent is { } parent; node = parent)
        {
            way.Push(node);
            content = parent is JsonObject owner ? Member(owner, node.GetPropertyName(), content) : new YamlSequence(Mark.Empty, [content]);
        }

        var json = new YamlAsJson(keepLines: false).Write(YamlSpelling.AsTopology(content));
        var spelled = JsonNode.Parse(json)!;
        foreach (var step in way)
            spelled = step.Parent is JsonObject ? spelled[step.GetPropertyName()]! : spelled[0]!;
        return spelled;
    }

    /// <summary>The owner's kind says which fields it has.</summary>
    private static YamlMapping Member(JsonObject owner, string field, YamlValue value)
    {
        List<(YamlScalar, YamlValue)> members = [(Quoted(field), value)];
        if (field != "kind" && owner["kind"] is JsonValue kind)
            members.Add((Quoted("kind"), Of(kind)));
        return new YamlMapping(Mark.Empty, members, IsBlock: false);
    }

    private static YamlValue Of(JsonNode? json) => json switch
    {
        JsonObject members => new YamlMapping(Mark.Empty, [.. members.Select(one => (Quoted(one.Key), Of(one.Value)))], IsBlock: false),
        JsonArray items => new YamlSequence(Mark.Empty, [.. items.Select(Of)]),
        JsonValue text when text.GetValueKind() == JsonValueKind.String => Quoted(text.ToString()),
        _ => new YamlScalar(Mark.Empty, json?.ToJsonString() ?? "null"),
    };

    private static YamlScalar Quoted(string text) => new(Mark.Empty, text, ScalarStyle.DoubleQuoted);
}
