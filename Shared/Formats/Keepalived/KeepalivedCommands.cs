using System.Text;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The commands of vrrp_script, MISC_CHECK and notify: one string, which keepalived splits at blanks outside quotes.</summary>
internal static class KeepalivedCommands
{
    /// <summary>The command of script or misc_path, whose line has nothing else.</summary>
    public static IReadOnlyList<string>? Read(Statement statement)
    {
        if (statement.Words.Count > 2)
        {
            statement.Line.Warning(statement.Words[2].Column,
                $"keepalived 2 drops arguments outside the quotes. The import passes them to the program.");
        }

        return Read(statement, string.Join(' ', statement.Words.Skip(1).Select(word => word.Text)));
    }

    /// <summary>Null when there is no command; the line then has a warning.</summary>
    public static IReadOnlyList<string>? Read(Statement statement, string text)
    {
        var (words, needsShell) = Split(text);
        if (words is not [{ Length: > 0 } program, ..] || words.Exists(word => word.Contains('\0', StringComparison.Ordinal)))
        {
            statement.Invalid();
            return null;
        }

        if (!needsShell && program[0] != '/' && program.AsSpan().ContainsAny('/', ' '))
        {
            statement.Line.Warning(statement.Column, $"This path is relative. The import assumes that it starts in /etc/keepalived.");
            words[0] = "/etc/keepalived/" + (program.StartsWith("./", StringComparison.Ordinal) ? program[2..] : program);
        }

        if (!needsShell)
            return words;
        // Those who wrote these ran them where sh is bash.
        var shell = text.Contains("[[", StringComparison.Ordinal) || text.Contains("/dev/tcp/", StringComparison.Ordinal)
            ? "bash" : "/bin/sh";
        statement.Line.Warning(statement.Column, $"The command uses shell syntax, so it runs with {shell} -c, as in keepalived 1.x.");
        return [shell, "-c", text];
    }

    /// <summary><c>user [group]</c> as <c>user:group</c>; empty for root, which the agent is already; null for none.</summary>
    public static string? User(Statement statement, int skip)
    {
        var names = statement.Words.Skip(skip).Take(2).Select(word => word.Text).ToList();
        if (names.TrueForAll(name => name is { Length: > 0 and <= 64 } and not ['-', ..]
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.' or '@' or '$')))
        {
            return string.Join(':', names) switch { "" => null, "root" or "root:root" => "", var user => user };
        }

        statement.Line.Warning(statement.Words[skip].Column,
            $"This is not an account, so keepalived does not run the script. The import runs it without these words.");
        return null;
    }

    private static (List<string> Words, bool NeedsShell) Split(string text)
    {
        var (words, word, quote, inWord, needsShell) = (new List<string>(), new StringBuilder(), '\0', false, false);
        for (var i = 0; i <= text.Length; i++)
        {
            if (i == text.Length || (quote == '\0' && char.IsWhiteSpace(text[i])))
            {
                if (inWord)
                    words.Add(word.ToString());
                (inWord, word.Length) = (false, 0);
                continue;
            }

            inWord = true;
            if (text[i] == quote)
                quote = '\0';
            else if (quote == '\0' && text[i] is '\'' or '"')
                quote = text[i];
            else if (text[i] == '\\' && i + 1 < text.Length)
                word.Append(KeepalivedWords.Unescape(text, ref i));
            else
                needsShell |= word.Append(text[i]) is { Length: var length } && quote == '\0'
                    && IsShellSyntax(text.AsSpan(i), length == 1);
        }

        return (words, needsShell);
    }

    /// <summary>A bare &amp; or | inside a word belongs to a URL or a pattern.</summary>
    private static bool IsShellSyntax(ReadOnlySpan<char> rest, bool startsWord) =>
        rest is ['`' or '>', ..] or ['$', '(', ..] or ['&', '&', ..] or ['|', '|', ..] or [';'] or [';' or '|', ' ', ..]
        || (startsWord && rest is ['|' or '<' or ';' or '&', ..] or ['[', '[', ..]);
}
