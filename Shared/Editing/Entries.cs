using System.Globalization;
using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Editing;

/// <summary>Steps on the lists of a topology's JSON that several edits share.</summary>
public static class Entries
{
    public static IEnumerable<JsonObject> All(this JsonObject owner, string list) => (owner[list] as JsonArray ?? []).OfType<JsonObject>();

    public static string Text(this JsonObject entry, string field) => entry[field]?.ToString() ?? "";

    public static JsonObject AddCopy(this JsonObject owner, string list, JsonObject entry)
    {
        var copy = entry.DeepClone().AsObject();
        (owner[list] ??= new JsonArray()).AsArray().Add((JsonNode)copy);
        return copy;
    }

    /// <summary>Sets the field, unless there is no value.</summary>
    public static void Put(this JsonObject entry, string field, JsonNode? value)
    {
        if (value is not null)
            entry[field] = value;
    }

    /// <summary>Takes the entry out of its list. The lists that a group need not have go with their last entry.</summary>
    public static void Detach(this JsonObject entry)
    {
        var list = entry.Parent!.AsArray();
        list.Remove(entry);
        if (list.Count == 0 && list.GetPropertyName() is "conditions" or "notify")
            list.Parent!.AsObject().Remove(list.GetPropertyName());
    }

    public static IEnumerable<JsonObject> Resources(this JsonObject document) =>
        document.All("groups").SelectMany(group => group.All("resources"));

    public static bool HasRole(this JsonObject node, string role) => node["roles"]!.AsArray().Any(held => held?.ToString() == role);

    public static void SetRole(this JsonObject node, string role, bool isHeld)
    {
        var roles = node["roles"]!.AsArray();
        if (!isHeld)
            roles.RemoveAll(held => held?.ToString() == role);
        else if (!node.HasRole(role))
            roles.Insert(0, role);
    }

    public static IEnumerable<JsonObject> NodesButWitness(this JsonObject document) =>
        document.All("nodes").Where(node => node.Text("name") != document["quorum"]?["witness"]?.ToString());

    /// <summary>The wanted name, with a number if one of the entries has it.</summary>
    public static string FreeName(this IEnumerable<JsonObject> entries, string wanted)
    {
        var taken = entries.Select(entry => entry.Text("name")).ToHashSet(StringComparer.Ordinal);
        var name = wanted;
        for (var number = 2; taken.Contains(name); number++)
            name = string.Create(CultureInfo.InvariantCulture, $"{wanted}-{number}");
        return name;
    }
}
