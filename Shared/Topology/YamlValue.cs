using System.Globalization;
using YamlDotNet.Core;

namespace ClusterPortal.Shared.Topology;

/// <summary>A value of a YAML document as it was typed, with aliases and merge keys resolved.</summary>
internal abstract record YamlValue(Mark At)
{
    public static FormatException Refusal(Mark at, string why) =>
        new(string.Create(CultureInfo.InvariantCulture, $"Line {at.Line}, column {at.Column}: {why}"));

    public static FormatException TooLarge(Mark at, int most, string what) => Refusal(at, string.Create(CultureInfo.InvariantCulture,
        $"the YAML document is too large. At most {most} {what} are read, aliases expanded."));
}

internal sealed record YamlScalar(Mark At, string Text, ScalarStyle Style = ScalarStyle.Plain) : YamlValue(At);

internal sealed record YamlSequence(Mark At, IReadOnlyList<YamlValue> Items) : YamlValue(At);

internal sealed record YamlMapping(Mark At, IReadOnlyList<(YamlScalar Key, YamlValue Value)> Members, bool IsBlock) : YamlValue(At)
{
    public YamlValue? this[string key] => Members.FirstOrDefault(member => member.Key.Text == key).Value;
}
