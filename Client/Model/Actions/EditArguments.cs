using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Actions;

/// <summary>The options of <c>clusterportal edit</c> that turn one topology into another, with masks for secrets.</summary>
internal static class EditArguments
{
    private static readonly JsonSerializerOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static IReadOnlyList<string> Between(ClusterTopology before, ClusterTopology after) =>
    [
        .. Values("", JsonNode.Parse(CanonicalJson.Write(before)), JsonNode.Parse(CanonicalJson.Write(after)),
            JsonNode.Parse(SparseJson.Write(Secrets.Hide(after, before)))),
    ];

    /// <param name="shown"><paramref name="after"/> without secrets and defaults; null if it is the default itself.</param>
    private static IEnumerable<string> Values(string path, JsonNode? before, JsonNode? after, JsonNode? shown) => (before, after) switch
    {
        _ when JsonNode.DeepEquals(before, after) => [],
        (_, null) => ["--remove", path],
        (JsonObject old, JsonObject now) when now.All(field => FitsPath(field.Key)) =>
            old.Concat(now).Select(field => field.Key).Distinct(StringComparer.Ordinal)
                .SelectMany(key => Values(JsonPointer.Append(path, key), old[key], now[key], shown?[key])),
        (JsonArray old, JsonArray now) when Entries(path, old, now, shown ?? now) is { } edits => edits,
        _ => ["--set", Assignment(path, shown ?? after)],
    };

    /// <summary>Null if the list has to be set as a whole: its entries have no names, or have changed places.</summary>
    private static List<string>? Entries(string path, JsonArray before, JsonArray after, JsonNode shown)
    {
        if (!before.Concat(after).All(entry => entry is JsonObject))
            return null;
        var (old, now) = (TopologyDiff.Keys(before), TopologyDiff.Keys(after));
        var kept = old.Intersect(now, StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal);
        if (!old.TrueForAll(FitsPath) || !old.Where(kept.Contains).SequenceEqual(now.Where(kept.Contains), StringComparer.Ordinal))
            return null;
        List<string> edits = [.. old.Where(key => !kept.Contains(key)).SelectMany(key => new[] { "--remove", At(key) })];
        foreach (var (i, key) in now.Index())
        {
            edits.AddRange(kept.Contains(key) ? Values(At(key), before[old.IndexOf(key)], after[i], shown[i])
                : ["--add", Assignment(now.Skip(i).FirstOrDefault(kept.Contains) is { } next ? At(next) : path, shown[i]!)]);
        }

        return edits;

        string At(string key) => JsonPointer.Append(path, key);
    }

    private static bool FitsPath(string key) => !key.Contains('=', StringComparison.Ordinal);

    private static string Assignment(string path, JsonNode value) => $"{path}={value.ToJsonString(OneLine)}";
}
