namespace ClusterPortal.Shared.Formats.Common;

/// <summary>Comments, and the remarks that tutorials print beside a line as if they were comments.</summary>
internal static class Remarks
{
    private static readonly string[] Marks = ["/*", "<==", "<--", "←", "-->", "==>"];

    /// <summary>The line up to its comment or remark. A remark is a warning, because the predecessor did not skip it.</summary>
    public static string Cut(SourceLine line)
    {
        var text = line.Clean;
        var quoted = false;
        for (var i = 0; i < text.Length; i++)
        {
            quoted ^= text[i] == '"';
            if (quoted || (text[i] != '#' && !BeginsRemark(text, i)))
                continue;
            line.CommentAt = i + 1;
            if (text[i] != '#')
                line.Warning(i + 1, $"The rest of the line was skipped as a comment. In this file only # begins a comment.");
            return text[..i];
        }
        return text;
    }

    /// <summary>The text before anything that is a comment or a remark in one of the formats.</summary>
    public static string Before(string text)
    {
        var quoted = false;
        for (var i = 0; i < text.Length; i++)
        {
            quoted ^= text[i] == '"';
            if (!quoted && (text[i] is '#' or '!' || BeginsRemark(text, i)))
                return text[..i];
        }
        return text;
    }

    private static bool BeginsRemark(string text, int at)
    {
        var rest = text.AsSpan(at);
        var afterBlank = at == 0 || char.IsWhiteSpace(text[at - 1]);
        if (rest is ['/', '/', ..])
            return afterBlank
                || (text[at - 1] is not (':' or '/' or '=') && (text[at - 1] == '"' || rest is [_, _, ' ' or > '\u007F', ..]));
        if (!afterBlank || char.IsWhiteSpace(rest[0]) || text.AsSpan(0, at).TrimEnd() is [.., '='])
            return false;
        foreach (var mark in Marks)
        {
            if (rest.StartsWith(mark, StringComparison.Ordinal))
                return true;
        }
        // No keyword, name or address is written in Chinese, Japanese or Korean.
        return rest is [>= '\u2E80' and not SourceFile.Replacement, ..] or ['(', >= '\u2E80' and not SourceFile.Replacement, ..];
    }
}
