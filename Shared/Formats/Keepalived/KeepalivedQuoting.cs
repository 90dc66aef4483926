using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>
/// Writes users' text so that keepalived reads it as one value: never as a comment, a block, a parameter or another line.
/// </summary>
internal static class KeepalivedQuoting
{
    /// <summary>An ordinary value, for which keepalived has double quotes but no escapes.</summary>
    public static string Word(this FileWriter file, string text)
    {
        var safe = string.Concat(text.Select((c, i) => c is '"' || char.IsControl(c) || (c == '\\' && i == text.Length - 1)
            || (c == '$' && text.AsSpan(i + 1).TrimStart('{') is ['_', ..]) ? '_' : c));
        file.UnsaidWhen(safe != text, $"keepalived.conf cannot hold every character of a value, so it has {safe} instead.");
        return IsPlain(safe) ? safe : $"\"{safe}\"";
    }

    /// <summary>A regular expression.</summary>
    public static string Escaped(string text) => $"\"{Octal(text.Replace("\\", "\\\\", StringComparison.Ordinal), "\"$")}\"";

    /// <summary>keepalived removes one level of quotes to get the command, and another to split it into arguments.</summary>
    public static string Command(IEnumerable<string> command) =>
        Escaped(string.Join(' ', command.Select(word => IsPlain(word) ? word : $"'{Octal(word, "'\\")}'")));

    private static bool IsPlain(string word) =>
        word.Length > 0 && word[0] != '@' && !word.StartsWith("//", StringComparison.Ordinal)
        && word.All(c => char.IsAsciiLetterOrDigit(c) || "/-_.,:=+@%".Contains(c, StringComparison.Ordinal));

    private static string Octal(string text, string special) => string.Concat(text.Select(c =>
        c < ' ' || special.Contains(c, StringComparison.Ordinal) ? "\\" + Convert.ToString(c, 8).PadLeft(3, '0') : c.ToString()));
}
