namespace ClusterPortal.Tests.Support;

/// <summary>A benchmark's table in Markdown. "./portal bench all" sets PORTAL_FIGURES, and copies the files to docs/figures.md.</summary>
public static class Figures
{
    public static string Table(string name, string heading, IEnumerable<string> rows)
    {
        var rule = string.Concat(heading.Split('|').Select(_ => "|---")) + "|";
        var table = string.Join('\n', [$"| {heading} |", rule, .. rows.Select(row => $"| {row} |"), ""]);
        if (Environment.GetEnvironmentVariable("PORTAL_FIGURES") is { Length: > 0 } folder)
            File.WriteAllText(Path.Combine(folder, name + ".md"), table);
        return table;
    }
}
