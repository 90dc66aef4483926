using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Finds secrets in the raw text, so that they are hidden also in comments and on lines for other nodes.</summary>
internal static class KeepalivedSecrets
{
    private static readonly string[] Keywords = ["auth_pass", "password"];

    public static void Hide(SourceLine line)
    {
        foreach (var keyword in Keywords)
        {
            var at = line.Clean.IndexOf(keyword, StringComparison.OrdinalIgnoreCase);
            if (at < 0 || (keyword == "password" && !line.Clean.AsSpan(0, at).Trim().Trim("#!").IsWhiteSpace()))
                continue;
            var rest = new KeepalivedLine(line, line.Clean, 1).From(at);
            var value = rest.From(rest.FirstWord.Length);
            var length = value.Text is ['"', ..] && value.Text.IndexOf('"', 1) is > 0 and var end ? end + 1 : value.FirstWord.Length;
            if (length > 0)
                line.Secret(value.Column, length);
            return;
        }
    }

    /// <summary>Hides the definition of a parameter that is used as a secret.</summary>
    /// <param name="before">What precedes the use on its line.</param>
    public static void HideValue(string before, KeepalivedLine value)
    {
        if (value is { Column: > 0, Text.Length: > 0 } && Keywords.Any(keyword => before.Contains(keyword, StringComparison.Ordinal)))
            value.Source.Secret(value.Column, value.Text.Length);
    }
}
