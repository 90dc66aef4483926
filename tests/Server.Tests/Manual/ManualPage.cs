using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace ClusterPortal.Server.Tests.Manual;

/// <summary>A Markdown file of the manual, by its path from the repository's root.</summary>
internal sealed partial class ManualPage(string name)
{
    private const RegexOptions Options = RegexOptions.Multiline | RegexOptions.ExplicitCapture;
    private const int Timeout = 10_000;

    public static string Root { get; } = Path.GetFullPath(Path.Combine(Here(), "..", "..", ".."));

    public static IReadOnlyList<ManualPage> All { get; } =
    [
        .. Directory.GetFiles(Root, "README*.md")
            .Concat(Directory.GetFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories))
            .Order(StringComparer.Ordinal).Select(file => new ManualPage(Path.GetRelativePath(Root, file))),
    ];

    public string Name => name;

    public string Text { get; } = File.ReadAllText(Path.Combine(Root, name));

    public IEnumerable<string> YamlBlocks =>
        Fence().Matches(Text).Where(m => m.Groups["language"].Value is "yaml").Select(m => m.Groups["code"].Value);

    /// <summary>The headings, as GitHub turns them into anchors.</summary>
    public IEnumerable<string> Anchors => Heading().Matches(Prose)
        .Select(m => NotInAnchor().Replace(m.Groups["title"].Value, "").Replace(' ', '-').ToLowerInvariant());

    /// <summary>Links and images inside the repository: the path from the root, and the anchor or an empty string.</summary>
    public IEnumerable<(string File, string Anchor)> Links => Link().Matches(Prose)
        .Where(m => !m.Groups["file"].Value.Contains("://", StringComparison.Ordinal))
        .Select(m => (Resolve(m.Groups["file"].Value), m.Groups["anchor"].Value));

    private string Prose => Fence().Replace(Text, "");

    /// <summary>The code spans in the first column of the tables under a second-level heading.</summary>
    public IReadOnlyList<string> Entries(string heading)
    {
        var text = Text.Split("\n## ").Single(s => s.StartsWith(heading + "\n", StringComparison.Ordinal));
        return
        [
            .. text.Split('\n').Where(line => line.StartsWith("| `", StringComparison.Ordinal))
                .SelectMany(row => row.Split('|')[1].Split('`').Where((_, i) => i % 2 == 1)).Order(StringComparer.Ordinal),
        ];
    }

    private string Resolve(string link) =>
        link.Length == 0 ? name : Path.GetRelativePath(Root, Path.Combine(Root, Path.GetDirectoryName(name)!, link));

    private static string Here([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<code>[\s\S]*?)^```", Options, Timeout)]
    private static partial Regex Fence();

    [GeneratedRegex("^#+ (?<title>.+)$", Options, Timeout)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]", Options, Timeout)]
    private static partial Regex NotInAnchor();

    [GeneratedRegex(@"\]\((?<file>[^)#]*)(#(?<anchor>[^)]*))?\)", Options, Timeout)]
    private static partial Regex Link();
}
