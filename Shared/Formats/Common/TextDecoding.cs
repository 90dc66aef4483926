using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>Turns the bytes of a file into lines, whatever its encoding and line ends.</summary>
internal static partial class TextDecoding
{
    /// <summary>A recorded terminal session has them: crm colours its output.</summary>
    [GeneratedRegex(@"\e\[[0-9;]{0,32}m|\e\(B", RegexOptions.None, 60_000)]
    private static partial Regex Colours { get; }

    /// <summary>The file as UTF-8 if it is UTF-16 or UTF-32, without a byte order mark and without padding at its end.</summary>
    public static ReadOnlyMemory<byte> Narrow(byte[] content)
    {
        ReadOnlyMemory<byte> bytes = Wide(content) is { } wide ? Encoding.UTF8.GetBytes(wide.GetString(content)) : content;
        if (bytes.Span.StartsWith(Encoding.UTF8.Preamble))
            bytes = bytes[Encoding.UTF8.Preamble.Length..];
        return bytes[..bytes.Span.TrimEnd("\0\u001A"u8).Length];
    }

    /// <summary>Lines end with LF, CR, or any number of CRs before an LF.</summary>
    public static IEnumerable<Range> Lines(ReadOnlyMemory<byte> bytes)
    {
        var (start, loneUntil) = (0, 0);
        do
        {
            var length = bytes.Span[start..].IndexOfAny((byte)'\r', (byte)'\n');
            var end = length < 0 ? bytes.Length : start + length;
            yield return start..end;
            start = end + 1;
            if (end < loneUntil)
                continue;
            loneUntil = bytes.Length - bytes.Span[end..].TrimStart((byte)'\r').Length;
            if (loneUntil < bytes.Length && bytes.Span[loneUntil] == '\n')
                start = loneUntil + 1;
        }
        while (start < bytes.Length);
    }

    /// <summary>Line by line, because a file that was edited in several locales mixes encodings.</summary>
    public static List<string> Decode(ReadOnlyMemory<byte> bytes, List<Range> lines)
    {
        var legacy = Utf8.IsValid(bytes.Span) ? Encoding.UTF8 : Legacy(bytes, lines);
        return lines.ConvertAll(range => Visible((Utf8.IsValid(bytes.Span[range]) ? Encoding.UTF8 : legacy).GetString(bytes.Span[range])));
    }

    /// <summary>Text that was copied from a web page, or joined from several files, has characters without width.</summary>
    private static string Visible(string line) =>
        Colours.Replace(line.AsSpan().ContainsAny('\uFEFF', '\u200B') ? string.Concat(line.Split(['\uFEFF', '\u200B'])) : line, "");

    private static Encoding? Wide(ReadOnlySpan<byte> bytes)
    {
        switch (bytes)
        {
            case [0xFF, 0xFE, 0, 0, ..]:
                return Encoding.UTF32;
            case [0xFF, 0xFE, ..]:
                return Encoding.Unicode;
            case [0xFE, 0xFF, ..]:
                return Encoding.BigEndianUnicode;
            case { Length: < 4 }:
                return null;
        }

        // Without a mark: an ASCII character has one zero byte, always on the same side.
        var (little, big) = (0, 0);
        for (var i = 0; i + 1 < bytes.Length; i += 2)
        {
            little += bytes[i] is > 0 and < 128 && bytes[i + 1] == 0 ? 1 : 0;
            big += bytes[i] == 0 && bytes[i + 1] is > 0 and < 128 ? 1 : 0;
        }
        var least = Math.Max(2, bytes.Length / 20);
        return little >= least && little > 4 * big ? Encoding.Unicode : big >= least && big > 4 * little
            ? Encoding.BigEndianUnicode : null;
    }

    /// <summary>Chinese text is runs of high bytes, while western text has single ones among ASCII letters.</summary>
    private static Encoding Legacy(ReadOnlyMemory<byte> bytes, List<Range> lines)
    {
        var (paired, single) = (0, 0);
        foreach (var range in lines)
        {
            var line = bytes.Span[range];
            for (var i = Utf8.IsValid(line) ? line.Length : 0; i < line.Length; i++)
            {
                if (line[i] < 0x80)
                    continue;
                var inWord = i > 0 && char.IsAsciiLetter((char)line[i - 1]) && i + 2 < line.Length
                    && char.IsAsciiLetter((char)line[i + 2]);
                if (i + 1 < line.Length && line[i + 1] >= 0x80 && !inWord)
                    (paired, i) = (paired + 1, i + 1);
                else
                    single++;
            }
        }
        return CodePagesEncodingProvider.Instance.GetEncoding(paired > single ? 936 : 1252)!;
    }
}
