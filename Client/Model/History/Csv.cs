using System.Globalization;
using System.Text;

namespace ClusterPortal.Client.Model.History;

/// <summary>Writes CSV (RFC 4180) that a spreadsheet opens without running any of it.</summary>
public static class Csv
{
    /// <summary>Without it, Excel reads the file in the system's code page and garbles Chinese.</summary>
    private const string ByteOrderMark = "\uFEFF";

    /// <summary>Where a semicolon separates the cells, Excel ignores the quotes, so a cell may begin after any of these.</summary>
    private const string Separators = ";\t\r\n";

    private const string FormulaStarts = "=+-@＝＋－＠";

    /// <param name="rows">Each cell is text, a number, a time, or null for an empty one.</param>
    /// <remarks>A spreadsheet takes a time with an offset for text, and reads only one without as a date.</remarks>
    public static string Write(IEnumerable<IEnumerable<object?>> rows) =>
        ByteOrderMark + string.Concat(rows.Select(row => string.Join(',', row.Select(Cell)) + "\r\n"));

    private static string Cell(object? value) => value switch
    {
        string text => '"' + AsText(text).Replace("\"", "\"\"", StringComparison.Ordinal) + '"',
        DateTimeOffset time => time.ToString("yyyy-MM-dd'T'HH:mm:ss.fffzzz", CultureInfo.InvariantCulture),
        DateTime onClock => onClock.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    /// <summary>Puts an apostrophe before what would become a formula, or a number or date, such as the names 007 and 1-2.</summary>
    private static string AsText(string text)
    {
        var safe = new StringBuilder(text is [>= '0' and <= '9', ..] ? "'" : "");
        var beginsCell = true;
        foreach (var c in text)
        {
            if (beginsCell && FormulaStarts.Contains(c, StringComparison.Ordinal))
                safe.Append('\'');
            safe.Append(c);
            var isSkipped = char.IsWhiteSpace(c) || char.IsControl(c) || c == '"';
            beginsCell = Separators.Contains(c, StringComparison.Ordinal) || (beginsCell && isSkipped);
        }

        return safe.ToString();
    }
}
