using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Support;

/// <summary>Removes secrets from a file of a support report.</summary>
internal static class SupportMask
{
    /// <summary>JSON is searched string by string, because it escapes characters such as <c>+</c> and <c>"</c>.</summary>
    public static SupportFile Clean(SupportFile file, Redactor secrets, JsonSerializerOptions format)
    {
        if (!file.Name.EndsWith(".json", StringComparison.Ordinal))
            return file with { Text = secrets.Clean(file.Text) };
        try
        {
            if (JsonNode.Parse(file.Text) is { } root and not JsonValue)
                return Clean(root, secrets) ? file with { Text = root.ToJsonString(format) } : file;
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            // It was cut, or says why there is no status.
        }

        var escaped = secrets.WithFormer(secrets.Values.Select(secret => JsonSerializer.Serialize(secret)[1..^1]));
        return file with { Text = escaped.Clean(file.Text) };
    }

    /// <summary>True: something has changed.</summary>
    private static bool Clean(JsonNode? node, Redactor secrets)
    {
        if (node is JsonValue value && value.TryGetValue(out string? text) && secrets.Clean(text) is var clean && clean != text)
        {
            node.ReplaceWith(clean);
            return true;
        }

        List<JsonNode?> children = node switch
        {
            JsonObject members => [.. members.Select(member => member.Value)],
            JsonArray items => [.. items],
            _ => [],
        };
        return children.Aggregate(seed: false, (changed, child) => Clean(child, secrets) || changed);
    }
}
