using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.Formats;

/// <summary>Lines with a secret, a command, a label or the text of a check, which may look like anything.</summary>
internal static partial class FreeText
{
    public static bool IsIn(string line) => Keyword().IsMatch(line);

    [GeneratedRegex(@"\b(auth_pass|passw(or)?d|secret|script|(startup|shutdown)_script|notify\w{0,30}|quorum_(up|down)|misc_path|path"
        + @"|regex|process|router_id|request|receive|login|comment|description|(check|fallback)command|respawn|stonith_host|echo)[\s=""]"
        + @"|MailTo::|^\s*real6?\s*=[^""]*""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Keyword();
}
