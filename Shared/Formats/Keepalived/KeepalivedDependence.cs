using System.Text.RegularExpressions;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Recognises checks that pass only while keepalived runs.</summary>
internal static partial class KeepalivedDependence
{
    public static bool IsCertain(NodeCondition condition) => condition switch
    {
        ProcessCondition { Minimum: > 0 } process => process.Process.Split('/')[^1] == "keepalived",
        SystemdCondition unit => unit.Unit is "keepalived" or "keepalived.service",
        ScriptCondition script => WholeProbe().IsMatch(string.Join(' ', script.Command)),
        _ => false,
    };

    public static bool IsLikely(NodeCondition condition) =>
        IsCertain(condition) || (condition is ScriptCondition script && LooksForIt(string.Join(' ', script.Command)));

    public static bool LooksForIt(string command) => Probe().IsMatch(WithoutBrackets(command));

    /// <summary>Scripts write [k]eepalived so that grep does not find itself.</summary>
    public static string WithoutBrackets(string command) => Bracketed().Replace(command, "${letter}");

    [GeneratedRegex(@"\[(?<letter>[a-z])\]", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Bracketed();

    [GeneratedRegex(@"^(\S*/)?((killall|pkill) -0|pidof|pgrep( -x)?|systemctl is-active( -q| --quiet)?) keepalived(\.service)?$",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex WholeProbe();

    [GeneratedRegex(@"\b(p?kill(all)?\s+-(s )?0|pidof|p?grep|ps|is-active|status)\s[^;&>]{0,100}\bkeepalived(?![\w/-]|\.(?!service))"
        + @"|\bkeepalived(\s+status|\.pid)\b", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Probe();
}
