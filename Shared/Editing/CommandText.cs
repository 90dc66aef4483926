using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.Editing;

/// <summary>A command as people type it: on one line with quotes, or with a line for each argument. Nothing in it is expanded.</summary>
public static partial class CommandText
{
    /// <summary>A quotation mark that is never closed is an ordinary character.</summary>
    [GeneratedRegex("""(?:'(?<part>[^']*)'|"(?<part>[^"]*)"|(?<part>\S))+""", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Word { get; }

    public static IReadOnlyList<string> Read(IReadOnlyList<string> lines)
    {
        if (lines is not [var line])
            return lines;
        return [.. Word.Matches(line).Select(word => string.Concat(word.Groups["part"].Captures.Select(part => part.Value)))];
    }

    /// <summary>A program without arguments is quoted if its line would otherwise be read as something else.</summary>
    public static string Write(IReadOnlyList<string> command)
    {
        if (command is not [var program] || Read(command).SequenceEqual(command, StringComparer.Ordinal))
            return string.Join('\n', command);
        return $"'{program.Replace("'", "'\"'\"'", StringComparison.Ordinal)}'";
    }
}
