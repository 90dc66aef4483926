using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Joins the changes that two people made to one document. Entries of lists are matched by what names them.</summary>
public sealed class DocumentMerge
{
    private readonly List<string> _contradictions = [];

    /// <summary>Null when one of the texts is no JSON.</summary>
    public static Merged? Join(string start, string mine, string theirs)
    {
        if (DocumentEditor.Read(start) is not { } s || DocumentEditor.Read(mine) is not { } m || DocumentEditor.Read(theirs) is not { } t)
            return null;
        var merge = new DocumentMerge();
        return new Merged(DocumentEditor.Text(merge.Objects("", s, m, t)), merge._contradictions);
    }

    /// <summary>Gives their object the changes from <paramref name="start"/> to <paramref name="mine"/>, in place.</summary>
    public static void Into(JsonObject theirs, JsonObject start, JsonObject mine)
    {
        var merge = new DocumentMerge();
        var names = start.Concat(mine).Select(field => field.Key).Distinct(StringComparer.Ordinal);
        foreach (var name in names.Where(name => !JsonNode.DeepEquals(start[name], mine[name])))
        {
            var place = JsonPointer.Append("", name);
            DocumentEditor.Set(theirs, place, merge.Values(place, start[name], mine[name], theirs[name]));
        }
    }

    private JsonObject Objects(string pointer, JsonObject start, JsonObject mine, JsonObject theirs)
    {
        var joined = new JsonObject();
        foreach (var name in theirs.Concat(mine).Select(p => p.Key).Distinct(StringComparer.Ordinal))
        {
            if (Values(JsonPointer.Append(pointer, name), start[name], mine[name], theirs[name]) is { } value)
                joined[name] = value;
        }

        return joined;
    }

    private JsonNode? Values(string pointer, JsonNode? start, JsonNode? mine, JsonNode? theirs)
    {
        if (JsonNode.DeepEquals(start, mine))
            return theirs?.DeepClone();
        if (JsonNode.DeepEquals(start, theirs) || JsonNode.DeepEquals(mine, theirs))
            return mine?.DeepClone();
        if (mine is JsonObject m && theirs is JsonObject t)
            return Objects(pointer, start as JsonObject ?? [], m, t);
        if (mine is JsonArray ms && theirs is JsonArray ts && ms.Concat(ts).All(e => e is JsonObject))
            return Lists(pointer, start as JsonArray ?? [], ms, ts);
        _contradictions.Add(pointer);
        return mine?.DeepClone();
    }

    /// <summary>In their order, what I added after it; in mine where only I changed the order.</summary>
    private JsonArray Lists(string pointer, JsonArray start, JsonArray mine, JsonArray theirs)
    {
        var (s, m, t) = (Named(start), Named(mine), Named(theirs));
        var order = s.Keys.Where(t.ContainsKey).SequenceEqual(t.Keys.Where(s.ContainsKey), StringComparer.Ordinal) ? m.Keys.Concat(t.Keys) : t.Keys.Concat(m.Keys);
        var joined = order.Distinct(StringComparer.Ordinal)
            .Select(key => Values(JsonPointer.Append(pointer, key), s.GetValueOrDefault(key), m.GetValueOrDefault(key), t.GetValueOrDefault(key)));
        return new JsonArray([.. joined.Where(e => e is not null)]);
    }

    private static OrderedDictionary<string, JsonNode?> Named(JsonArray list) =>
        new(TopologyDiff.Keys(list).Zip(list, (key, entry) => KeyValuePair.Create(key, entry)), StringComparer.Ordinal);
}

/// <param name="Contradictions">Pointers of what both changed, each otherwise; list entries by name.</param>
public sealed record Merged(string Json, IReadOnlyList<string> Contradictions);
