using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace ClusterPortal.Client.Shell.Output;

/// <summary>JSON as block YAML. Every value takes one line, and is quoted unless YAML 1.1 and 1.2 both read it as text.</summary>
internal static partial class YamlText
{
    private static readonly HashSet<string> Reserved =
        new(["true", "false", "null", "yes", "no", "on", "off", "y", "n"], StringComparer.OrdinalIgnoreCase);

    public static IEnumerable<string> Lines(JsonNode? node) => node switch
    {
        JsonObject { Count: > 0 } members => members.SelectMany(member => IsBlock(member.Value)
            ? Lines(member.Value).Select(line => "  " + line).Prepend(Text(member.Key) + ":")
            : [$"{Text(member.Key)}: {Scalar(member.Value)}"]),
        JsonArray { Count: > 0 } items => items.SelectMany(item => Lines(item).Select((line, i) => (i == 0 ? "- " : "  ") + line)),
        _ => [Scalar(node)],
    };

    private static bool IsBlock(JsonNode? node) => node is JsonObject { Count: > 0 } or JsonArray { Count: > 0 };

    private static string Scalar(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.String ? Text(node.ToString()) : node?.ToJsonString() ?? "null";

    private static string Text(string text) => Plain().IsMatch(text) && !Reserved.Contains(text) ? text
        : '"' + Terminal.Safe(text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)) + '"';

    [GeneratedRegex(@"^([A-Za-z/][A-Za-z0-9_./ ,()-]*(?<! )|[0-9]+(\.[0-9]+){3})\z", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Plain();
}
