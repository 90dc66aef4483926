using System.Buffers;
using System.Text;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Finds secrets inside a longer text by what precedes them: <c>password=x</c>, <c>--token x</c>, <c>Authorization: x</c> and
/// <c>scheme://user:x@host</c>. It reads each character a bounded number of times, because the text may have megabytes.
/// </summary>
public static class InlineSecrets
{
    private static readonly SearchValues<char> NameLetters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-");

    private static readonly string[] Endings = ["password", "passwd", "passphrase", "pwd", "secret", "token", "apikey", "community"];

    /// <summary>Too short to count as endings: <c>bypass</c> and <c>monkey</c> are no secrets.</summary>
    private static readonly string[] LastWords = ["pass", "pw", "bindpw", "key", "psk"];

    private enum Syntax
    {
        Text,
        Argument,
        MountOptions,
    }

    public static string Hide(string text) => InText(text, (_, _) => TopologyDiff.Blot);

    public static IReadOnlyList<string> Hide(IReadOnlyList<string> arguments) => InArguments(arguments, (_, _) => TopologyDiff.Blot);

    /// <summary>Whether <paramref name="shown"/> is the text with the secrets inside it hidden.</summary>
    public static bool AreHiddenIn(string text, string shown) =>
        shown == Hide(text) || shown == InMountOptions(text, (_, _) => TopologyDiff.Blot);

    /// <param name="change">Gets the name and value of each secret, and returns its replacement.</param>
    internal static string InText(string text, Func<string, string, string> change) => Rewrite(text, Syntax.Text, change);

    internal static string InMountOptions(string options, Func<string, string, string> change) =>
        Rewrite(options, Syntax.MountOptions, change);

    internal static IReadOnlyList<string> InArguments(IReadOnlyList<string> arguments, Func<string, string, string> change) =>
        arguments.Changed((argument, i) =>
        {
            var before = i == 0 ? "" : arguments[i - 1];
            if (before.StartsWith('-') && !before.AsSpan().ContainsAnyExcept(NameLetters) && IsSecret(before)
                && !argument.StartsWith("--", StringComparison.Ordinal))
                return change(before, argument);
            return Rewrite(argument, before == "-c" ? Syntax.Text : Syntax.Argument, change);
        });

    private static string Rewrite(string text, Syntax syntax, Func<string, string, string> change)
    {
        StringBuilder? result = null;
        var (at, copied) = (0, 0);
        while (text.AsSpan(at).IndexOfAny(NameLetters) is >= 0 and var skipped)
        {
            var start = at + skipped;
            at = text.AsSpan(start).IndexOfAnyExcept(NameLetters) is >= 0 and var length ? start + length : text.Length;
            var (from, to) = ValueAfter(text, start, at, syntax);
            if (to <= from)
                continue;
            (result ??= new()).Append(text, copied, from - copied).Append(change(text[start..at], text[from..to]));
            at = copied = to;
        }

        return result?.Append(text, copied, text.Length - copied).ToString() ?? text;
    }

    /// <summary>The secret that follows the name from <paramref name="start"/> to <paramref name="end"/>; empty if none does.</summary>
    private static (int From, int To) ValueAfter(string text, int start, int end, Syntax syntax)
    {
        var name = text.AsSpan(start, end - start);
        switch (text.AsSpan(end))
        {
            case [':', '/', '/', ..]:
                var authority = text.AsSpan()[(end + 3)..Until(text, end + 3, "/ \t\n")];
                return authority.IndexOf(':') is >= 0 and var colon ? (end + 4 + colon, end + 3 + authority.LastIndexOf('@')) : default;
            case [':', .. var rest] when name.EndsWith("authorization", StringComparison.OrdinalIgnoreCase)
                || (name.Contains('-') && rest is [' ', ..] && IsSecret(name)):
                return (text.Length - rest.TrimStart(' ').Length, Until(text, end, "\"'\n"));
            case ['=', ..] when syntax is Syntax.MountOptions && name is "user" or "username":
                var stop = Until(text, end + 1, ",%=");
                return stop < text.Length && text[stop] == '%' ? (stop + 1, OptionEnd(text, stop + 1)) : default; // mount.cifs
            case ['=', ..] when IsSecret(name):
            case [' ', not '-', ..] when name[0] == '-' && IsSecret(name):
                return Value(text, start, end + 1, syntax);
            default:
                return default;
        }
    }

    private static (int From, int To) Value(string text, int start, int from, Syntax syntax)
    {
        if (syntax is Syntax.Argument && start == 0)
            return (from, text.Length);
        if (from < text.Length && text[from] is '"' or '\'')
            return (from + 1, Until(text, from + 1, text.AsSpan(from, 1)));
        if (syntax is Syntax.MountOptions)
            return (from, OptionEnd(text, from));
        return (from, Until(text, from, start > 0 && text[start - 1] is '?' or '&' ? "&\"' \t\n" : " \t\n"));
    }

    /// <summary>A doubled comma belongs to the password of a CIFS mount.</summary>
    private static int OptionEnd(string text, int from)
    {
        var end = Until(text, from, ",");
        while (end + 1 < text.Length && text[end + 1] == ',')
            end = Until(text, end + 2, ",");
        return end;
    }

    private static int Until(string text, int from, ReadOnlySpan<char> stops) =>
        text.AsSpan(from).IndexOfAny(stops) is >= 0 and var length ? from + length : text.Length;

    /// <summary>Stricter than for parameters: <c>--password-file</c> and <c>--no-password</c> are followed by something else.</summary>
    private static bool IsSecret(ReadOnlySpan<char> name)
    {
        name = name.TrimStart('-').TrimEnd("0123456789");
        if (name.StartsWith("no-", StringComparison.Ordinal))
            return false;
        foreach (var ending in Endings)
        {
            if (name.EndsWith(ending, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        foreach (var word in LastWords)
        {
            if (name[(name.LastIndexOfAny("_.-") + 1)..].Equals(word, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }
}
