namespace ClusterPortal.Client.Shell.Output;

internal static class Table
{
    /// <summary>Aligned columns under a header; an empty cell is a dash, so that awk counts fields correctly.</summary>
    public static IEnumerable<string> Of(string[] header, IEnumerable<string?[]> rows)
    {
        List<string[]> all = [header, .. rows.Select(row => Array.ConvertAll(row, Cell))];
        var widths = header.Select((_, column) => all.Max(row => row[column].Length)).ToArray();
        return all.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
    }

    private static string Cell(string? text) => string.IsNullOrEmpty(text) ? "-" : Terminal.Safe(text);
}
