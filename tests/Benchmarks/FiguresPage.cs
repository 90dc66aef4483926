namespace ClusterPortal.Benchmarks;

/// <summary>Copies the tables that <see cref="Figures"/> has saved into the manual. A table's heading identifies it.</summary>
internal static class FiguresPage
{
    public static void Update(string page)
    {
        Figures.Table("machine", "Measured on", [Machine.Describe()]);
        var lines = File.ReadAllLines(page).ToList();
        foreach (var table in Directory.GetFiles(Environment.GetEnvironmentVariable("PORTAL_FIGURES")!, "*.md").Select(File.ReadAllLines))
        {
            var at = lines.IndexOf(table[0]);
            if (at < 0)
                throw new InvalidOperationException($"{page} has no table with the heading {table[0]}. Add that line where it belongs.");
            lines.RemoveRange(at, lines.Skip(at).TakeWhile(line => line.StartsWith('|')).Count());
            lines.InsertRange(at, table);
        }

        File.WriteAllLines(page, lines);
    }
}
