using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The differences of two topologies. A part that is added or removed is shown as YAML, without its default values.</summary>
internal static class ChangeView
{
    /// <summary>Finding a part's defaults costs one parse for each field, so the parts after these are shown whole.</summary>
    private const int MostShortened = 500;

    private const int LongestBlock = 60;

    private static readonly Dictionary<string, JsonTypeInfo> Parts = new(StringComparer.Ordinal)
    {
        ["nodes"] = ContractJson.Default.Node,
        ["paths"] = ContractJson.Default.HeartbeatPath,
        ["groups"] = ContractJson.Default.Group,
        ["resources"] = ContractJson.Default.Resource,
        ["conditions"] = ContractJson.Default.NodeCondition,
        ["notify"] = ContractJson.Default.NotifyHook,
        ["virtualServices"] = ContractJson.Default.VirtualService,
        ["realServers"] = ContractJson.Default.RealServer,
        ["fenceDevices"] = ContractJson.Default.FenceDevice,
        ["pingGroups"] = ContractJson.Default.PingGroup,
    };

    /// <summary>For a plan, which somebody reads before they answer.</summary>
    public static IEnumerable<string> Summarised(IReadOnlyList<TopologyChange> changes)
    {
        var lines = Summary.Of(changes, KindOf, some => some.SelectMany(change => Shortened(Lines([change]))));
        return Summary.IsNeeded(changes.Count) ? lines.Prepend($"{changes.Count} changes; --dry-run -o json lists all.") : lines;
    }

    public static List<string> Lines(IReadOnlyList<TopologyChange> changes)
    {
        var (lines, budget) = (new List<string>(), MostShortened);
        foreach (var change in changes)
        {
            var sign = change.Change switch { "added" => '+', "removed" => '-', _ => '~' };
            var heading = $"{sign} {change.Pointer}:";
            var text = sign switch { '+' => change.After, '-' => change.Before, _ => $"{change.Before} -> {change.After}" };
            var block = sign == '~' ? null : Block(change.Pointer, text, ref budget);
            lines.AddRange(block is null ? [$"{heading} {text}"] : [heading, .. block.Select(l => "    " + l)]);
        }

        return lines;
    }

    /// <summary>Such as <c>added /virtualServices/*/realServers/*</c>.</summary>
    private static string KindOf(TopologyChange change)
    {
        var steps = change.Pointer.Split('/');
        var general = steps.Select((step, i) => i > 0 && Parts.ContainsKey(steps[i - 1]) ? "*" : step);
        return $"{change.Change} {string.Join('/', general)}";
    }

    private static List<string> Shortened(List<string> block) => block.Count <= LongestBlock ? block
        : [.. block.Take(LongestBlock / 2), $"    ... and {block.Count - (LongestBlock / 2)} more lines; --dry-run -o json has all."];

    /// <summary>Null for a value of one line.</summary>
    private static IEnumerable<string>? Block(string pointer, string? text, ref int budget)
    {
        if (budget <= 0 || Parse(text) is not { } value)
            return null;
        Shorten(value, pointer.Split('/')[value is JsonArray ? ^1 : ^2], ref budget);
        return YamlText.Lines(value);
    }

    /// <summary>Null for a simple value, which the portal sends without quotes.</summary>
    private static JsonNode? Parse(string? text)
    {
        try
        {
            return text is ['{' or '[', '"' or '{', ..] ? JsonNode.Parse(text) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <param name="list">The name of the list that the value is, or is an entry of.</param>
    private static void Shorten(JsonNode? value, string list, ref int budget)
    {
        foreach (var entry in value as JsonArray ?? [])
            Shorten(entry, list, ref budget);
        if (value is not JsonObject part || !Parts.TryGetValue(list, out var type) || budget-- <= 0)
            return;
        var inner = part.Where(member => Parts.ContainsKey(member.Key) && member.Value is JsonArray and [JsonObject, ..]).ToList();
        inner.ForEach(member => part.Remove(member.Key));
        if (Meaning(part, type) is { } meaning)
            DropDefaults(part, () => Meaning(part, type) == meaning);
        foreach (var (name, entries) in inner)
        {
            part[name] = entries;
            Shorten(entries, name, ref budget);
        }
    }

    /// <summary>A field has its default value if the part means the same without it.</summary>
    private static void DropDefaults(JsonObject members, Func<bool> meansTheSame)
    {
        foreach (var (name, value) in members.ToList())
        {
            var place = members.IndexOf(name);
            members.RemoveAt(place);
            if (meansTheSame())
                continue;
            members.Insert(place, name, value);
            if (value is JsonObject nested)
                DropDefaults(nested, meansTheSame);
        }
    }

    /// <summary>The part with all defaults filled in; null if it lacks a required field, or comes from a newer portal.</summary>
    private static string? Meaning(JsonObject part, JsonTypeInfo type)
    {
        try
        {
            return JsonSerializer.Serialize(part.Deserialize(type), type);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            return null;
        }
    }
}
