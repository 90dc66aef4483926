using System.Runtime.CompilerServices;

namespace ClusterPortal.Journey.Tests;

internal static class Repository
{
    public static string Root { get; } = Path.GetFullPath(Path.Combine(Source(), "../../.."));

    public static string PathOf(string file) => Path.Combine(Root, file);

    /// <summary>The first line of a Markdown file's code blocks that begins with these words.</summary>
    public static string CommandIn(string file, string beginning) =>
        File.ReadLines(file).FirstOrDefault(line => line.StartsWith("    " + beginning, StringComparison.Ordinal))?.Trim()
        ?? throw new InvalidOperationException($"{file} has no command that begins with \"{beginning}\".");

    private static string Source([CallerFilePath] string path = "") => path;
}
