using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Changes single values of a topology's JSON by pointer (RFC 6901).</summary>
public static class DocumentEditor
{
    /// <summary>Longer texts are edited in pieces: a browser sends the whole text with each key.</summary>
    public const int MaxTyped = 200_000;

    public static JsonObject Of(ClusterTopology topology) => Read(CanonicalJson.Write(topology))!;

    /// <summary>Null: this is no JSON object.</summary>
    public static JsonObject? Read(string text)
    {
        try
        {
            return JsonNode.Parse(text) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Null where the pointer leads nowhere.</summary>
    public static JsonNode? At(JsonNode? root, string pointer) =>
        pointer.Split('/').Skip(1).Select(Token).Aggregate(root, static (node, token) => node switch
        {
            JsonObject map => map[token],
            JsonArray list when Index(token) is { } i && i < list.Count => list[i],
            _ => null,
        });

    /// <summary>The pointer of a list's entry by its name: <c>/nodes</c>, <c>web1</c> gives <c>/nodes/2</c>.</summary>
    public static string? Named(JsonNode? root, string list, string name) =>
        At(root, list) is JsonArray entries && TopologyDiff.Keys(entries).IndexOf(name) is >= 0 and var i ? JsonPointer.Append(list, i) : null;

    /// <summary>Sets a value, or removes it for null. <c>-</c> is the end of a list. False if the pointer leads nowhere.</summary>
    public static bool Set(JsonObject? root, string pointer, JsonNode? value)
    {
        var cut = pointer.LastIndexOf('/');
        var token = Token(pointer[(cut + 1)..]);
        switch (At(root, pointer[..cut]))
        {
            case JsonObject map when value is null:
                map.Remove(token);
                break;
            case JsonObject map:
                map[token] = value;
                break;
            case JsonArray list when token == "-":
                list.Add(value);
                break;
            case JsonArray list when Index(token) is { } i && i < list.Count:
                list.RemoveAt(i);
                if (value is not null)
                    list.Insert(i, value);
                break;
            default:
                return false;
        }

        return true;
    }

    /// <summary>The canonical text; one that is no topology yet is only indented.</summary>
    public static string Text(JsonObject root)
    {
        var plain = root.ToJsonString(Documents.Readable) + "\n";
        return CanonicalJson.Parse(plain).Topology is { } topology ? CanonicalJson.WriteIndented(topology) : plain;
    }

    /// <summary>Takes the escapes away (RFC 6901, section 4).</summary>
    internal static string Token(string escaped) => escaped.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);

    private static int? Index(string token) => int.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out var i) ? i : null;
}
