using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Manual.References;

/// <summary>An example of each object of the topology: its first occurrence in examples.yaml, inside those that lead to it.</summary>
internal sealed class TopologyExamples
{
    private const int Width = 100;

    private readonly Dictionary<(string Title, string? Kind), JsonObject> _first = [];

    public TopologyExamples()
    {
        var documents = new ManualPage("tests/Server.Tests/Manual/References/examples.yaml").Text.Split("\n---\n")
            .Select(yaml => JsonNode.Parse(Yaml.ToJson(yaml))!.AsObject()).ToList();
        foreach (var document in documents)
        {
            var whole = Copy(document.UnionBy(documents[0], pair => pair.Key, StringComparer.Ordinal));
            ExampleTests.AssertValid(ExampleTests.Read(whole.ToJsonString()));
            Collect("Cluster", FormSchema.Root, document, itself => itself);
        }
    }

    public string Of(string title, string? kind) => _first.TryGetValue((title, kind), out var example)
        ? $"```yaml\n{string.Join('\n', Block(example))}\n```\n"
        : throw new InvalidOperationException($"Add an example of {title} {kind} to examples.yaml.");

    /// <param name="place">Makes an excerpt of the topology around such a value.</param>
    private void Collect(string title, JsonObject schema, JsonObject value, Func<JsonObject, JsonObject> place)
    {
        _first.TryAdd((title, FormSchema.Kinds(schema).Count > 0 ? (string?)value["kind"] : null), place(Copy(value)));
        var fields = FormSchema.Fields(schema, value);
        // A tunnel needs its forwarding, and a virtual MAC its interface.
        var identity = value.Where(pair => schema != FormSchema.Root && pair.Value is JsonValue).ToList();
        foreach (var part in fields.Where(f => f.Inner is not null && value.ContainsKey(f.Name)))
        {
            var list = value[part.Name] as JsonArray;
            foreach (var entry in list?.ToList() ?? [value[part.Name]])
            {
                Collect(TopologyReference.Title(part), part.Inner!, entry!.AsObject(),
                    inner => place(Copy([.. identity, new(part.Name, list is null ? inner : new JsonArray(inner))])));
            }
        }
    }

    private static JsonObject Copy(IEnumerable<KeyValuePair<string, JsonNode?>> fields) =>
        new(fields.Select(pair => KeyValuePair.Create(pair.Key, pair.Value?.DeepClone())));

    private static IEnumerable<string> Block(JsonObject value) => value.SelectMany(pair => pair.Value switch
    {
        JsonArray and [JsonObject, ..] => pair.Value.AsArray().OfType<JsonObject>().SelectMany(Entry).Prepend(pair.Key + ":"),
        JsonObject part when !FitsLine(part) => Block(part).Select(line => "  " + line).Prepend(pair.Key + ":"),
        _ => [$"{pair.Key}: {Flow(pair.Value)}"],
    });

    private static IEnumerable<string> Entry(JsonObject entry) =>
        FitsLine(entry) ? ["  - " + Flow(entry)] : Block(entry).Select((line, i) => (i == 0 ? "  - " : "    ") + line);

    private static bool FitsLine(JsonObject value) => Flow(value) is { Length: <= Width } line && line.LastIndexOf('{') == 0;

    private static string Flow(JsonNode? value) => value switch
    {
        JsonObject fields => $"{{ {string.Join(", ", fields.Select(pair => $"{pair.Key}: {Flow(pair.Value)}"))} }}",
        JsonArray list => $"[{string.Join(", ", list.Select(Flow))}]",
        _ => $"{value}".Contains(':', StringComparison.Ordinal) ? $"\"{value}\"" : $"{value}",
    };
}
