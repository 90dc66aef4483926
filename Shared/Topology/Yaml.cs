using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ClusterPortal.Shared.Topology;

/// <summary>JSON documents as YAML 1.2 and back; only at the edge, everything inside is JSON.</summary>
public static partial class Yaml
{
    internal const string Null = "null";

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
        using var document = JsonDocument.Parse(json);
        var emitter = new Emitter(text);
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        Emit(emitter, document.RootElement, new(StringComparer.Ordinal));
        emitter.Emit(new DocumentEnd(isImplicit: false));
        emitter.Emit(new StreamEnd());
        const string end = "...\n";
        var written = text.ToString().Replace("\r\n", "\n", StringComparison.Ordinal);
        return written.EndsWith(end, StringComparison.Ordinal) ? written[..^end.Length] : written;
    }

    /// <summary>A scalar as JSON writes it, by the core schema of YAML 1.2 (10.3.2). Null: it is text, as is all that is quoted.</summary>
    internal static string? Literal(string text, ScalarStyle style)
    {
        if (style is not (ScalarStyle.Plain or ScalarStyle.Any))
            return null;
        return text switch
        {
            "" or "~" or "null" or "Null" or "NULL" => Null,
            "true" or "True" or "TRUE" => "true",
            "false" or "False" or "FALSE" => "false",
            _ when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole) =>
                whole.ToString(CultureInfo.InvariantCulture),
            _ => null,
        };
    }

    /// <param name="texts">Those that were written so far. Most of a document is the same few keys and words.</param>
    private static void Emit(Emitter emitter, JsonElement value, Dictionary<string, Scalar> texts)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                emitter.Emit(new MappingStart());
                foreach (var member in value.EnumerateObject())
                {
                    emitter.Emit(Text(member.Name, texts));
                    Emit(emitter, member.Value, texts);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonValueKind.Array:
                emitter.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Any));
                foreach (var item in value.EnumerateArray())
                    Emit(emitter, item, texts);
                emitter.Emit(new SequenceEnd());
                break;
            case JsonValueKind.String:
                emitter.Emit(Text(value.GetString()!, texts));
                break;
            default:
                emitter.Emit(Untagged(value.GetRawText(), ScalarStyle.Any));
                break;
        }
    }

    /// <summary>Quoted where a reader would take it for something else.</summary>
    private static Scalar Text(string text, Dictionary<string, Scalar> texts)
    {
        if (texts.TryGetValue(text, out var known))
            return known;
        var isPlain = Literal(text, ScalarStyle.Plain) is null
            && !double.TryParse(text, CultureInfo.InvariantCulture, out _) && !TypedInYaml11().IsMatch(text) && !text.Any(IsInvisible);
        return texts[text] = Untagged(text, isPlain ? ScalarStyle.Any : ScalarStyle.DoubleQuoted);
    }

    private static Scalar Untagged(string text, ScalarStyle style) =>
        new(AnchorName.Empty, TagName.Empty, text, style, isPlainImplicit: true, isQuotedImplicit: false);

    /// <summary>The command line escapes these, and an escape keeps its meaning only between double quotes.</summary>
    private static bool IsInvisible(char c) => c != '\n' && char.GetUnicodeCategory(c)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    /// <summary>PyYAML, and so Ansible, also has these booleans, numbers, dates and special keys.</summary>
    [GeneratedRegex(@"^(y|n|yes|no|on|off|=|<<|[-+]?(\.inf|\.nan|0[xob][0-9a-f_]+|[0-9][0-9_]*(:[0-5]?[0-9])*(\.[0-9_]*)?)"
        + @"|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([t ].*)?)\z",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, 10_000)]
    private static partial Regex TypedInYaml11();
}
