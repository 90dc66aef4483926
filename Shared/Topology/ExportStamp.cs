using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.Topology;

/// <summary>The revision that an exported YAML file was made from. It is a comment, so every reader of the file accepts it.</summary>
/// <param name="Hash">The start of the revision's hash, as in its ETag. It tells the histories of two clusters apart.</param>
public sealed partial record ExportStamp(long Revision, string Hash)
{
    private const int HashLength = 12;

    public string Comment => $"# ClusterPortal revision {this}. \"apply\" reads this line to notice later changes.";

    public static ExportStamp Of(long revision, string hash)
    {
        ArgumentNullException.ThrowIfNull(hash);
        return new(revision, hash[..Math.Min(hash.Length, HashLength)]);
    }

    /// <summary>From an ETag, or from the text of <see cref="ToString"/>; null if it is neither.</summary>
    public static ExportStamp? Parse(string? text) => From(Tag().Match(text ?? ""));

    /// <summary>Null: the file has no such comment.</summary>
    public static ExportStamp? In(string yaml) => From(Line().Match(yaml));

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Revision}-{Hash}");

    private static ExportStamp? From(Match match) =>
        match.Success ? new(long.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture), match.Groups["hash"].Value) : null;

    [GeneratedRegex("^\"?(?<number>[0-9]{1,18})-(?<hash>[0-9a-f]{12})\"?$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Tag();

    [GeneratedRegex("^# ClusterPortal revision (?<number>[0-9]{1,18})-(?<hash>[0-9a-f]{12})", RegexOptions.Multiline, 5000)]
    private static partial Regex Line();
}
