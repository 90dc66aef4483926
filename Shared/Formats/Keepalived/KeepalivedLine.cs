using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Text on its way through the preprocessor, with the line of the file that it came from.</summary>
/// <param name="Column">Where the text starts. After a substitution, the columns behind it are approximate.</param>
internal readonly record struct KeepalivedLine(SourceLine Source, string Text, int Column)
{
    /// <summary>The text from an index on, without surrounding blanks.</summary>
    public KeepalivedLine From(int index)
    {
        var rest = Text[index..].TrimStart();
        return new KeepalivedLine(Source, rest.TrimEnd(), ColumnOf(Text.Length - rest.Length));
    }

    public int ColumnOf(int index) => Math.Clamp(Column + index, 1, Math.Max(1, Source.Text.Length));

    public string FirstWord => Text.AsSpan().IndexOfAny(' ', '\t') is >= 0 and var end ? Text[..end] : Text;
}
