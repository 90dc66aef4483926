using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.Topology;

/// <summary>The revision that an exported YAML file was made from. It is a comment, so every reader of the file accepts it.</summary>
/// <param name="Hash">The start of the content's hash, or of the revision's hash as in its ETag.</param>
public sealed partial record ExportStamp(long Revision, string Hash)
{
    private const int HashLength = 12;

    /// <value>The stamp fits every revision with that topology, and has no number. Exports up to 0.5.0 have one.</value>
    public bool NamesContent => Revision == 0;

    public string Comment => $"# ClusterPortal revision {this}. \"apply\" reads this line to notice later changes.";

    /// <param name="exportedJson">From <see cref="CanonicalJson.WriteIndented"/>. A secret in it could be guessed from the stamp.</param>
    public static ExportStamp OfContent(string exportedJson) => Of(0, TopologyHash.Compute("", exportedJson));

    public static ExportStamp Of(long revision, string hash)
    {
        return new(revision, hash[..Math.Min(hash.Length, HashLength)]);
    }

    /// <summary>From an ETag, or from the text of <see cref="ToString"/>; null if it is neither.</summary>
    public static ExportStamp? Parse(string? text) => From(Tag().Match(text ?? ""));

    /// <summary>Null: the file has no such comment.</summary>
    public static ExportStamp? In(string yaml) => From(Line().Match(yaml));

    public override string ToString() => NamesContent ? Hash : string.Create(CultureInfo.InvariantCulture, $"{Revision}-{Hash}");

    /// <summary>Whether the document is the export with this content, in its full or short form, without even a default added.</summary>
    public bool Fits(string json) => CanonicalJson.Parse(json).Topology is { } topology && Fits(json, topology);

    /// <param name="topology">What <see cref="CanonicalJson.Parse"/> has made of the document.</param>
    public bool Fits(string json, ClusterTopology topology)
    {
        var full = CanonicalJson.WriteIndented(topology);
        if (OfContent(full) != this)
            return false;
        var document = JsonElement.Parse(json);
        return JsonElement.DeepEquals(document, JsonElement.Parse(full))
            || JsonElement.DeepEquals(document, JsonElement.Parse(SparseJson.Write(topology)));
    }

    private static ExportStamp? From(Match match)
    {
        var number = match.Groups["number"] is { Success: true } digits ? long.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;
        return match.Success ? new(number, match.Groups["hash"].Value) : null;
    }

    [GeneratedRegex("^\"?(?:(?<number>[0-9]{1,18})-)?(?<hash>[0-9a-f]{12})\"?$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Tag();

    [GeneratedRegex("^# ClusterPortal revision (?:(?<number>[0-9]{1,18})-)?(?<hash>[0-9a-f]{12})", RegexOptions.Multiline, 5000)]
    private static partial Regex Line();
}
