using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace ClusterPortal.Shared.Topology;

/// <summary>JSON documents as YAML 1.2 and back; only at the edge, everything inside is JSON.</summary>
public static partial class Yaml
{
    /// <exception cref="FormatException">It is no YAML, or nothing that JSON could say; with line and column.</exception>
    public static string ToJson(string yaml) => new YamlAsJson(keepLines: false).Write(Read(yaml));

    /// <summary>Reads a topology as people type it. Each value stays on its line, so that a problem names its place in the YAML.</summary>
    /// <inheritdoc cref="ToJson" path="/exception"/>
    public static string ToJsonOnSameLines(string yaml) => new YamlAsJson(keepLines: true).Write(YamlSpelling.Normalize(Read(yaml)));

    internal static YamlValue Read(string yaml)
    {
        var reader = new YamlReader(yaml);
        try
        {
            return reader.Read();
        }
        catch (YamlException e) when (reader.Explain(e) is { } explained)
        {
            throw new FormatException(explained.Message, e);
        }
        catch (YamlException e)
        {
            throw new FormatException(string.Create(CultureInfo.InvariantCulture,
                $"Line {e.Start.Line}, column {e.Start.Column}: this is not YAML. {ProblemLimits.Shortened(e.Message)}"), e);
        }
        catch (InvalidOperationException e)
        {
            throw new FormatException("A bracket or a quote is left open: this is not YAML.", e); // how the reader says so within a list
        }
        catch (Exception e) when (e is ArgumentException or OverflowException)
        {
            throw new FormatException("An escape, a tag or a directive is malformed: this is not YAML.", e);
        }
    }

    public static string FromJson(string json)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        new YamlStream(new YamlDocument(Node(JsonNode.Parse(json)))).Save(text, assignAnchors: false);
        const string end = "...\n";
        var written = text.ToString().Replace("\r\n", "\n", StringComparison.Ordinal);
        return written.EndsWith(end, StringComparison.Ordinal) ? written[..^end.Length] : written;
    }

    /// <summary>The core schema of YAML 1.2 (10.3.2): what is quoted is text.</summary>
    internal static JsonValue? Scalar(string text, ScalarStyle style)
    {
        if (style is not (ScalarStyle.Plain or ScalarStyle.Any))
            return JsonValue.Create(text);
        return text switch
        {
            "" or "~" or "null" or "Null" or "NULL" => null,
            "true" or "True" or "TRUE" => JsonValue.Create(true),
            "false" or "False" or "FALSE" => JsonValue.Create(false),
            _ when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole) => JsonValue.Create(whole),
            _ => JsonValue.Create(text),
        };
    }

    private static YamlNode Node(JsonNode? node) => node switch
    {
        JsonObject members =>
            new YamlMappingNode(members.Select(m => KeyValuePair.Create<YamlNode, YamlNode>(Text(m.Key), Node(m.Value)))),
        JsonArray items => new YamlSequenceNode(items.Select(Node)),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => Text(value.GetValue<string>()),
        null => new YamlScalarNode("null"),
        _ => new YamlScalarNode(node.ToJsonString()),
    };

    /// <summary>Quoted where a reader would take it for something else.</summary>
    private static YamlScalarNode Text(string text) => new(text)
    {
        Style = Scalar(text, ScalarStyle.Plain)?.GetValueKind() == JsonValueKind.String
            && !double.TryParse(text, CultureInfo.InvariantCulture, out _) && !TypedInYaml11().IsMatch(text)
            ? ScalarStyle.Any : ScalarStyle.DoubleQuoted,
    };

    /// <summary>PyYAML, and so Ansible, also has these booleans, numbers, dates and special keys.</summary>
    [GeneratedRegex(@"^(y|n|yes|no|on|off|=|<<|[-+]?(\.inf|\.nan|0[xob][0-9a-f_]+|[0-9][0-9_]*(:[0-5]?[0-9])*(\.[0-9_]*)?)"
        + @"|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([t ].*)?)\z",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, 10_000)]
    private static partial Regex TypedInYaml11();
}
