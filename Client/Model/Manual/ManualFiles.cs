using System.Collections.Frozen;

namespace ClusterPortal.Client.Model.Manual;

/// <summary>The pages, examples and images that are compiled into the dashboard, and the address of each.</summary>
public static class ManualFiles
{
    public const string Root = "manual";

    private const string Docs = "docs/";

    /// <summary>Paths in the repository, by address below <see cref="Root"/>. A request is only ever looked up here.</summary>
    private static readonly FrozenDictionary<string, string> ByAddress = typeof(ManualFiles).Assembly.GetManifestResourceNames()
        .Where(name => Path.GetExtension(name) is ".md" or ".yaml" or ".png").ToFrozenDictionary(Shorten, StringComparer.Ordinal);

    public static IEnumerable<string> Addresses => ByAddress.Keys;

    /// <returns>The file's path in the repository; null if the manual has no such address.</returns>
    public static string? Find(string? address) => ByAddress.GetValueOrDefault((address ?? "").TrimEnd('/'));

    /// <returns>A link relative to the dashboard's base; null if the file is not part of the manual.</returns>
    public static string? LinkTo(string file) => Find(Shorten(file)) == file ? $"{Root}/{Shorten(file)}".TrimEnd('/') : null;

    public static Stream Open(string file) =>
        typeof(ManualFiles).Assembly.GetManifestResourceStream(file) ?? throw new FileNotFoundException("Not in the manual.", file);

    private static string Shorten(string file)
    {
        var address = file.StartsWith(Docs, StringComparison.Ordinal) ? file[Docs.Length..] : file;
        return address == "README.md" ? "" : address.EndsWith(".md", StringComparison.Ordinal) ? address[..^".md".Length] : address;
    }
}
