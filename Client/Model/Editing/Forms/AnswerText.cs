using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Editing;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>Converts between values of the topology and what a user types.</summary>
internal static class AnswerText
{
    public static string Of(JsonNode? value, AnswerKind kind) => value switch
    {
        null => "",
        JsonArray words when kind == AnswerKind.Command => CommandText.Write([.. words.Select(word => $"{word}")]),
        JsonArray lines => string.Join('\n', lines.Select(line => line?.ToString())),
        JsonObject pairs => string.Join('\n', pairs.Select(pair => $"{pair.Key}={pair.Value}")),
        _ when kind == AnswerKind.Seconds && Number(value) is { } ms => (ms / 1000m).ToString("0.###", CultureInfo.InvariantCulture),
        _ => value.ToString(),
    };

    /// <summary>An empty answer has no value. A mistyped number stays text, so that the user can correct it.</summary>
    public static JsonNode? ToValue(string text, AnswerKind kind) => kind switch
    {
        AnswerKind.Lines => new JsonArray([.. Lines(text).Select(line => (JsonNode)line)]),
        AnswerKind.Command => new JsonArray([.. CommandText.Read(Lines(text)).Select(word => (JsonNode)word)]),
        AnswerKind.Pairs => Pairs(text),
        _ when string.IsNullOrWhiteSpace(text) => null,
        AnswerKind.Exact or AnswerKind.Secret => text,
        AnswerKind.YesNo => text == "true",
        AnswerKind.Number when long.TryParse(text, CultureInfo.InvariantCulture, out var number) => number,
        AnswerKind.Seconds => Milliseconds(text.Trim()),
        _ => text.Trim(),
    };

    public static long? Number(JsonNode? value) =>
        long.TryParse(value?.ToJsonString(), CultureInfo.InvariantCulture, out var number) ? number : null;

    private static JsonNode Milliseconds(string text)
    {
        var isNumber = decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds);
        if (!isNumber || seconds > int.MaxValue)
            return text;
        return (long)Math.Ceiling(seconds * 1000);
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static JsonObject Pairs(string text)
    {
        var pairs = new JsonObject();
        foreach (var parts in Lines(text).Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries)))
            pairs[parts[0]] = parts.ElementAtOrDefault(1) ?? "";
        return pairs;
    }
}
