using System.Text;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Comments, quotes and words, by the rules of keepalived's parser.</summary>
internal static class KeepalivedWords
{
    /// <summary>
    /// # and ! start a comment anywhere outside double quotes. A backslash at the very end stays, because it continues a definition.
    /// </summary>
    public static KeepalivedLine WithoutComment(SourceLine line)
    {
        if (!line.Clean.AsSpan().ContainsAny("#!/"))
            return new KeepalivedLine(line, line.Clean.TrimEnd(), 1).From(0);
        var (text, kept, quoted) = (line.Clean.TrimEnd(), new StringBuilder(), false);
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == '\\' && i + 1 < text.Length)
            {
                kept.Append(!quoted && text[i + 1] is '#' or '!' ? "" : "\\").Append(text[++i]);
                continue;
            }

            if (!quoted && (text[i] is '#' or '!' || IsRemark(text, i)))
            {
                line.CommentAt = i + 1;
                if (text[i] == '/')
                    line.Warning(i + 1, $"keepalived has no // comments. The import reads the rest of this line as one.");
                kept.Append(text[^1] == '\\' && kept.Length > 0 && !string.IsNullOrWhiteSpace(kept.ToString()) ? "\\" : "");
                break;
            }

            quoted ^= text[i] == '"';
            kept.Append(text[i]);
        }

        return new KeepalivedLine(line, kept.ToString(), 1).From(0);
    }

    /// <summary>The parts of a line: each brace outside double quotes is one, and so is the text between braces.</summary>
    public static IEnumerable<KeepalivedLine> Parts(KeepalivedLine line)
    {
        var (text, start, quoted) = (line.Text, 0, false);
        for (var i = 0; i <= text.Length; i++)
        {
            if (i == text.Length || (!quoted && text[i] is '{' or '}'))
            {
                if (!text.AsSpan(start, i - start).IsWhiteSpace())
                    yield return new KeepalivedLine(line.Source, text[start..i], line.ColumnOf(start)).From(0);
                if (i < text.Length)
                    yield return new KeepalivedLine(line.Source, text[i].ToString(), line.ColumnOf(i));
                start = i + 1;
            }
            else if (text[i] == '\\' && i + 1 < text.Length && text[i + 1] is '"' or '\\')
            {
                i++;
            }
            else if (!quoted && text[i] == '$' && PlaceholderEnd(text, i) is > 0 and var end)
            {
                i = end;
            }
            else
            {
                quoted ^= text[i] == '"';
            }
        }
    }

    /// <summary>Commands and patterns know single quotes and escapes; all other values know double quotes only.</summary>
    public static List<Token> Split(KeepalivedLine line)
    {
        var (text, keyword, words) = (line.Text, line.FirstWord, new List<Token>());
        var escapes = keyword is "script" or "misc_path" or "regex" or "quorum_up" or "quorum_down"
            || keyword.StartsWith("notify", StringComparison.Ordinal);
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsWhiteSpace(text[i]))
                continue;
            var column = line.ColumnOf(text[i] == '"' || (escapes && text[i] == '\'') ? i + 1 : i);
            words.Add(new Token(escapes ? Escaped(line, ref i, pattern: keyword == "regex") : Plain(line, ref i), column));
        }

        return words;
    }

    /// <summary>The character that an escape stands for. The index moves from the backslash to the escape's last character.</summary>
    public static char Unescape(string text, ref int at)
    {
        var first = text[++at];
        if (first == 'c' && at + 1 < text.Length)
            return (char)(text[++at] & 0x1f);
        var (radix, most) = first is >= '0' and <= '7' ? (8, 3) : first == 'x' ? (16, 2) : (0, 0);
        var digits = string.Concat(text.Skip(radix == 16 ? at + 1 : at).Take(most)
            .TakeWhile(c => radix == 16 ? char.IsAsciiHexDigit(c) : c is >= '0' and <= '7'));
        if (digits.Length == 0)
            return "abEfnrtv".IndexOf(first, StringComparison.Ordinal) is >= 0 and var known ? "\a\b\e\f\n\r\t\v"[known] : first;
        at += radix == 16 ? digits.Length : digits.Length - 1;
        return (char)Convert.ToInt32(digits, radix);
    }

    /// <summary>Tutorials print remarks after //. As the value of path or script, it starts a path.</summary>
    private static bool IsRemark(string text, int at) =>
        text.AsSpan(at).StartsWith("//") && (at == 0 || char.IsWhiteSpace(text[at - 1]) || text[at - 1] is '{' or '}')
        && text.AsSpan(0, at).Trim() is not ("path" or "script" or "misc_path" or "file" or "include" or "auth_pass");

    /// <summary>An undefined ${NAME} stays one word, so that a template's placeholder does not open a block.</summary>
    private static int PlaceholderEnd(string text, int at)
    {
        var rest = text.AsSpan(at + 1, Math.Min(100, text.Length - at - 1));
        return rest is ['{', ..] && rest.IndexOf('}') is > 0 and var end ? at + 1 + end : 0;
    }

    private static string Plain(KeepalivedLine line, ref int at)
    {
        var (text, start) = (line.Text, at);
        if (text[at] != '"')
        {
            while (at + 1 < text.Length && !char.IsWhiteSpace(text[at + 1]) && text[at + 1] != '"')
                at++;
            return text[start..(at + 1)];
        }

        at = text.IndexOf('"', start + 1) is >= 0 and var end ? end : Unclosed(line, start);
        return text[(start + 1)..at];
    }

    private static string Escaped(KeepalivedLine line, ref int at, bool pattern)
    {
        var (text, start, word, quote) = (line.Text, at, new StringBuilder(), '\0');
        for (; at < text.Length && (quote != '\0' || !char.IsWhiteSpace(text[at])); at++)
        {
            var escape = text[at] == '\\' && at + 1 < text.Length;
            if (escape && pattern && text[at + 1] is not ('\\' or '"' or '\'' or (>= '0' and <= '7')))
            {
                line.Source.Warning(line.ColumnOf(at),
                    $"keepalived 2.2 removes a single backslash from a pattern. The import keeps it, so the result may differ.");
                word.Append('\\');
            }
            else if (escape)
                word.Append(Unescape(text, ref at));
            else if (quote == '\0' ? text[at] is '"' or '\'' : text[at] == quote)
                quote = quote == '\0' ? text[at] : '\0';
            else
                word.Append(text[at]);
        }

        if (quote != '\0')
            Unclosed(line, start);
        return word.ToString();
    }

    private static int Unclosed(KeepalivedLine line, int at)
    {
        line.Source.Warning(line.ColumnOf(at),
            $"This quote is not closed. keepalived drops the value; the import uses the rest of the line.");
        return line.Text.Length;
    }
}
