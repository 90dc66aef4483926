using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>Turns what users write into text. It is UTF-8, unless a byte order mark names another form of Unicode.</summary>
public static partial class InputText
{
    /// <summary>
    /// Stands for bytes that are not UTF-8, which only a comment may have. It is a noncharacter, because a stored topology may hold U+FFFD.
    /// </summary>
    public const char Undecodable = '\uFDD0';

    private static readonly Encoding Utf8 =
        Encoding.GetEncoding("utf-8", EncoderFallback.ReplacementFallback, new DecoderReplacementFallback(Undecodable.ToString()));

    /// <summary>It never quotes the line, which may have a secret.</summary>
    public static Sentence NotUtf8 =>
        $"This line is not UTF-8. Convert the file from its encoding with iconv, such as \"iconv -f GBK -t UTF-8\".";

    /// <summary>A file that was converted for Windows twice has two CRs before each LF.</summary>
    [GeneratedRegex(@"\r{0,2}\n|\r", RegexOptions.None, 60_000)]
    private static partial Regex LineEnd { get; }

    public static StreamReader Open(Stream content) => new(content, Utf8, detectEncodingFromByteOrderMarks: true);

    public static string Read(byte[] content)
    {
        using var reader = Open(new MemoryStream(content));
        return reader.ReadToEnd();
    }

    public static string WithUnixLineEnds(string text) => LineEnd.Replace(text, "\n");

    public static string[] Lines(string text) => WithUnixLineEnds(text).Split('\n');

    /// <summary>The number of the first line that is not UTF-8; null: there is none.</summary>
    /// <param name="from">The index at which the search begins.</param>
    public static int? FirstUndecodableLine(string text, int from = 0)
    {
        var at = text.IndexOf(Undecodable, from);
        return at < 0 ? null : LineEnd.Count(text.AsSpan(0, at)) + 1;
    }

    public static Sentence NotUtf8At(string file, int line) => $"{file}, line {line}: {NotUtf8}";
}
