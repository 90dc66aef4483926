using System.Text.RegularExpressions;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats;

/// <summary>Warns of MySQL's <c>-pWORD</c>. The portal does not hide it, because other programs take a port or a path that way.</summary>
internal static partial class CommandPasswords
{
    public static void Warn(IEnumerable<SourceLine> lines)
    {
        foreach (var line in lines.Where(line => line.Counts && line.Clean.Contains("-p", StringComparison.Ordinal)))
        {
            if (!Login().IsMatch(line.Clean))
                continue;
            foreach (var password in Password().Matches(line.Clean).Select(match => match.Groups["word"]))
            {
                line.Secret(password.Index + 1, password.Length);
                line.Warning(password.Index + 1, $"Every viewer of the cluster can read what follows -p. "
                    + $"If it is a password, pass it with the long option, or keep it in a file on the nodes.");
            }
        }
    }

    [GeneratedRegex(@"mysql|mariadb|\s-u|\s--user", RegexOptions.None, 10_000)]
    private static partial Regex Login();

    [GeneratedRegex("""\s-p(?<word>'[^']{1,200}'|\\?"[^"\s]{1,200}"|[^\s"']+)""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Password();
}
