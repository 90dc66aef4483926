using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.Topology;

/// <summary>Finds <see cref="InputText.Undecodable"/> outside the comments of a YAML document.</summary>
public static partial class UndecodableYaml
{
    [GeneratedRegex(@"#[^\r\n]*", RegexOptions.None, 60_000)]
    private static partial Regex PossibleComment { get; }

    /// <summary>Null: there is none, or the document has a syntax error, which its reader reports.</summary>
    public static int? FirstLine(string yaml)
    {
        if (!yaml.Contains(InputText.Undecodable, StringComparison.Ordinal))
            return null;
        // This search needs no parser, which such bytes can mislead: a GBK character may end with a backslash or a bracket.
        if (InputText.FirstUndecodableLine(PossibleComment.Replace(yaml, "#")) is { } line)
            return line;
        try
        {
            // Only the parser knows whether a # is part of a value.
            return FirstScalar(Yaml.Read(yaml)) is { } scalar ? InputText.FirstUndecodableLine(yaml, (int)scalar.At.Index) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static YamlScalar? FirstScalar(YamlValue value) => value switch
    {
        YamlScalar scalar when scalar.Text.Contains(InputText.Undecodable, StringComparison.Ordinal) => scalar,
        YamlSequence sequence => FirstScalar(sequence.Items),
        YamlMapping mapping => FirstScalar(mapping.Members.SelectMany(member => (YamlValue[])[member.Key, member.Value])),
        _ => null,
    };

    private static YamlScalar? FirstScalar(IEnumerable<YamlValue> values) =>
        values.Select(FirstScalar).OfType<YamlScalar>().FirstOrDefault();
}
