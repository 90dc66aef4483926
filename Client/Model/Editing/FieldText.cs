using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Values of the document as what a person types, and back.</summary>
public static class FieldText
{
    /// <summary>Lists a word a line, names with values as <c>name=value</c>.</summary>
    public static string Write(JsonNode? value) => value switch
    {
        JsonArray words => string.Join('\n', words.Select(w => w?.ToString())),
        JsonObject pairs => string.Join('\n', pairs.Select(p => $"{p.Key}={p.Value}")),
        _ => value?.ToString() ?? "",
    };

    /// <summary>Null: the field is left out. What is no number stays as it was typed, and the plan says so.</summary>
    public static JsonNode? Read(FormField field, string? text)
    {
        var lines = (text ?? "").Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return field.Kind switch
        {
            FieldKind.Words => new JsonArray([.. lines.Select(l => (JsonNode)l)]),
            FieldKind.Pairs => new JsonObject(lines.Select(l => l.Split('=', 2, StringSplitOptions.TrimEntries))
                .DistinctBy(p => p[0], StringComparer.Ordinal)
                .Select(p => KeyValuePair.Create(p[0], PairValue(field, p.Length > 1 ? p[1] : "")))),
            _ when lines.Length == 0 => field.Required ? "" : null,
            FieldKind.Number when long.TryParse(lines[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) => number,
            _ => string.Join(' ', lines),
        };
    }

    /// <summary>Reads <c>address/prefix</c>. Anything else stays in the address, where validation reports it.</summary>
    public static (string Address, int? PrefixLength) SplitPrefix(string text) =>
        text.Split('/') is [var address, var bits] && int.TryParse(bits, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            ? (address, length)
            : (text, null);

    /// <summary>What an entry of a list is called there: its name, its address, …</summary>
    public static string Name(JsonObject entry) => TopologyDiff.Keys([entry.DeepClone()])[0];

    private static JsonNode? PairValue(FormField field, string text) =>
        field.HoldsNumbers && long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? (JsonNode)number : text;
}
