using System.Text.RegularExpressions;

namespace ClusterPortal.Server.Tests.Manual.References;

internal static partial class Markup
{
    public static string Table(string[] header, IEnumerable<string[]> rows) =>
        $"{Row(header)}|{string.Concat(header.Select(_ => "---|"))}\n{string.Concat(rows.Select(Row))}";

    /// <summary>Text for a terminal, in which double quotes mark a command or a setting.</summary>
    public static string Of(string? text) => Code().Replace(text ?? "", "`${code}`");

    private static string Row(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))} |\n";

    [GeneratedRegex("""["](?<code>[^"]+)"|(?<code>(?<= )--[a-z-]+( stop)?|\*\*\*|https?://[^ ,]+)""",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Code();
}
