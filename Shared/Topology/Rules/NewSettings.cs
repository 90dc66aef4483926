using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>
/// Tells the values that a change sets from those that its group or virtual service already has. An old value may lose its effect, as
/// when a check is turned off in an emergency, and that must not block the change.
/// </summary>
/// <param name="stored">The current revision; null for a new cluster.</param>
internal sealed class NewSettings(ClusterTopology topology, ClusterTopology? stored)
{
    private readonly Dictionary<(JsonNode Part, string Field), HashSet<string>> _storedValues = [];

    private JsonNode Document => field ??= JsonNode.Parse(CanonicalJson.Write(topology))!;

    /// <value>The groups and virtual services, by their list and their name.</value>
    private Dictionary<(string List, string Name), JsonNode> StoredParts => field ??= PartsOf(stored);

    /// <param name="pointer">Of a field within a group or a virtual service.</param>
    public bool IsInStoredPart(string pointer) => StoredPart(JsonPointer.Steps(pointer)) is not null;

    /// <inheritdoc cref="IsInStoredPart"/>
    public bool Contains(string pointer)
    {
        var steps = JsonPointer.Steps(pointer);
        if (StoredPart(steps) is not { } part)
            return true;
        // Entries of lists are not told apart, so a server may be added with the settings of the others.
        var names = Array.FindAll(steps[2..], step => !step.All(char.IsAsciiDigit));
        var key = (part, string.Join('/', names));
        if (!_storedValues.TryGetValue(key, out var values))
        {
            values = [with(StringComparer.Ordinal), .. ValuesIn(part, names)];
            _storedValues[key] = values;
        }

        return JsonPointer.Find(Document, steps) is { } value && !values.Contains(value.ToJsonString());
    }

    private static Dictionary<(string List, string Name), JsonNode> PartsOf(ClusterTopology? topology)
    {
        var parts = new Dictionary<(string List, string Name), JsonNode>();
        if (topology is null)
            return parts;
        var document = JsonNode.Parse(CanonicalJson.Write(topology))!;
        foreach (var list in (string[])["groups", "virtualServices"])
        {
            foreach (var part in document[list]!.AsArray())
                parts[(list, $"{part!["name"]}")] = part;
        }

        return parts;
    }

    private static IEnumerable<string> ValuesIn(JsonNode? node, string[] names) => node switch
    {
        null => [],
        _ when names.Length == 0 => [node.ToJsonString()],
        JsonArray entries => entries.SelectMany(entry => ValuesIn(entry, names)),
        _ => ValuesIn(node[names[0]], names[1..]),
    };

    private JsonNode? StoredPart(string[] steps) => StoredParts.Count == 0
        ? null
        : StoredParts.GetValueOrDefault((steps[0], $"{JsonPointer.Find(Document, [steps[0], steps[1], "name"])}"));
}
