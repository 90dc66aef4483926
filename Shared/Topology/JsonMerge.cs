using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Topology;

/// <summary>Joins the changes that two people made to one document. Entries of lists are matched by what names them.</summary>
public sealed class JsonMerge
{
    /// <value>Pointers of what both changed, each otherwise. There my value wins.</value>
    public List<string> Contradictions { get; } = [];

    public static string Join(string start, string mine, string theirs) =>
        new JsonMerge().Values("", JsonNode.Parse(start), JsonNode.Parse(mine), JsonNode.Parse(theirs))!.ToJsonString();

    public JsonObject Objects(string pointer, JsonObject start, JsonObject mine, JsonObject theirs)
    {
        var joined = new JsonObject();
        foreach (var name in theirs.Concat(mine).Select(p => p.Key).Distinct(StringComparer.Ordinal))
        {
            if (Values(JsonPointer.Append(pointer, name), start[name], mine[name], theirs[name]) is { } value)
                joined[name] = value;
        }

        return joined;
    }

    public JsonNode? Values(string pointer, JsonNode? start, JsonNode? mine, JsonNode? theirs)
    {
        if (JsonNode.DeepEquals(start, mine))
            return theirs?.DeepClone();
        if (JsonNode.DeepEquals(start, theirs) || JsonNode.DeepEquals(mine, theirs))
            return mine?.DeepClone();
        if (mine is JsonObject m && theirs is JsonObject t)
            return Objects(pointer, start as JsonObject ?? [], m, t);
        if (mine is JsonArray ms && theirs is JsonArray ts && ms.Concat(ts).All(e => e is JsonObject))
            return Lists(pointer, start as JsonArray ?? [], ms, ts);
        Contradictions.Add(pointer);
        return mine?.DeepClone();
    }

    /// <summary>In their order, what I added after it; in mine where only I changed the order.</summary>
    private JsonArray Lists(string pointer, JsonArray start, JsonArray mine, JsonArray theirs)
    {
        var s = Named(start);
        var m = Named(mine);
        var t = Named(theirs);
        var haveKeptOrder = s.Keys.Where(t.ContainsKey).SequenceEqual(t.Keys.Where(s.ContainsKey), StringComparer.Ordinal);
        var order = haveKeptOrder ? m.Keys.Concat(t.Keys) : t.Keys.Concat(m.Keys);
        var joined = order.Distinct(StringComparer.Ordinal).Select(key =>
            Values(JsonPointer.Append(pointer, key), s.GetValueOrDefault(key), m.GetValueOrDefault(key), t.GetValueOrDefault(key)));
        return new JsonArray([.. joined.Where(e => e is not null)]);
    }

    private static OrderedDictionary<string, JsonNode?> Named(JsonArray list) =>
        new(TopologyDiff.Keys(list).Zip(list, (key, entry) => KeyValuePair.Create(key, entry)), StringComparer.Ordinal);
}
