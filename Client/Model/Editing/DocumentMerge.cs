using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>The editors' uses of <see cref="JsonMerge"/>.</summary>
public static class DocumentMerge
{
    /// <summary>Null when one of the texts is no JSON.</summary>
    public static Merged? Join(string start, string mine, string theirs)
    {
        if (DocumentEditor.Read(start) is not { } s || DocumentEditor.Read(mine) is not { } m || DocumentEditor.Read(theirs) is not { } t)
            return null;
        var merge = new JsonMerge();
        return new Merged(DocumentEditor.Text(merge.Objects("", s, m, t)), merge.Contradictions);
    }

    /// <summary>Gives their object the changes from <paramref name="start"/> to <paramref name="mine"/>, in place.</summary>
    public static void Into(JsonObject theirs, JsonObject start, JsonObject mine)
    {
        var merge = new JsonMerge();
        var names = start.Concat(mine).Select(field => field.Key).Distinct(StringComparer.Ordinal);
        foreach (var name in names.Where(name => !JsonNode.DeepEquals(start[name], mine[name])))
        {
            var place = JsonPointer.Append("", name);
            DocumentEditor.Set(theirs, place, merge.Values(place, start[name], mine[name], theirs[name]));
        }
    }
}

/// <param name="Contradictions">Pointers of what both changed, each otherwise; list entries by name.</param>
public sealed record Merged(string Json, IReadOnlyList<string> Contradictions);
