using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// What the log of one VRRP process of keepalived has told so far. It logs only changes, so the last line about an instance or a script
/// holds. To take the last line again changes nothing.
/// </summary>
public sealed partial class VrrpLog
{
    public const string Master = "MASTER";
    public const string Fault = "FAULT";

    /// <summary>It lasts unless the reload has removed the instance, which keepalived does not log.</summary>
    public const string FaultBeforeReload = "FAULT before a reload";

    private const int PatternTimeoutMs = 1_000;

    /// <value>No fault can be missing: the lines reach back to the start of the process, or to a reload, which repeats all faults.</value>
    public bool IsWhole { get; set; }

    /// <value>Version 1 does not log a script that has failed from the beginning.</value>
    public bool IsVersionOne { get; set; }

    /// <value>The state of each instance.</value>
    public Dictionary<string, string> Instances { get; set; } = [with(StringComparer.Ordinal)];

    /// <value>By script: whether keepalived counts it as successful.</value>
    public Dictionary<string, bool> Verdicts { get; set; } = [with(StringComparer.Ordinal)];

    /// <value>By script: whether its exit status is 0. A script with init_fail gets no verdict before its first success.</value>
    public Dictionary<string, bool> Exits { get; set; } = [with(StringComparer.Ordinal)];

    [GeneratedRegex(@"^(?<old>VRRP_Instance)?\((?<name>.+?)\):? (?:[Ee]ntering|Now in) (?<state>MASTER|BACKUP|FAULT) (?:STATE|state)",
        RegexOptions.ExplicitCapture, PatternTimeoutMs)]
    private static partial Regex StateLine { get; }

    [GeneratedRegex(@"^VRRP_Script\((?<name>.+?)\) (?:(?<good>succeeded|considered successful)|failed|timed.out|considered unsuccessful)",
        RegexOptions.ExplicitCapture, PatternTimeoutMs)]
    private static partial Regex VerdictLine { get; }

    [GeneratedRegex(@"^Script `(?<name>.+)` now returning (?<status>\d+)$", RegexOptions.ExplicitCapture, PatternTimeoutMs)]
    private static partial Regex ExitLine { get; }

    [GeneratedRegex("^(?:Warning - script (?<name>.+) is not used|Disabling track script (?<name>.+?) (?:due to|since) .*)$",
        RegexOptions.ExplicitCapture, PatternTimeoutMs)]
    private static partial Regex UnusedLine { get; }

    /// <summary>Null: the log does not tell.</summary>
    public bool? Succeeds(string script)
    {
        if (Verdicts.TryGetValue(script, out var isGood) || Exits.TryGetValue(script, out isGood))
            return isGood;
        return null;
    }

    /// <param name="line">From the VRRP process or its parent.</param>
    /// <param name="process">The id of the VRRP process.</param>
    public void Take(string line, int process)
    {
        if (line == FormattableString.Invariant($"Starting VRRP child process, pid={process}"))
        {
            IsWhole = true;
        }
        else if (line == "Reloading")
        {
            TakeReload();
        }
        else if (StateLine.Match(line) is { Success: true } state)
        {
            Instances[state.Groups["name"].Value] = state.Groups["state"].Value;
            IsVersionOne = state.Groups["old"].Success;
        }
        else if (VerdictLine.Match(line) is { Success: true } verdict)
        {
            Verdicts[verdict.Groups["name"].Value] = verdict.Groups["good"].Success;
        }
        else if (ExitLine.Match(line) is { Success: true } exit)
        {
            Exits[exit.Groups["name"].Value] = exit.Groups["status"].Value == "0";
        }
        else if (UnusedLine.Match(line) is { Success: true } unused)
        {
            Verdicts.Remove(unused.Groups["name"].Value);
        }
    }

    private void TakeReload()
    {
        IsWhole = true;
        Verdicts.Clear();
        Exits.Clear();
        foreach (var name in Instances.Keys.Where(name => Instances[name] == Fault).ToList())
            Instances[name] = FaultBeforeReload;
    }
}
