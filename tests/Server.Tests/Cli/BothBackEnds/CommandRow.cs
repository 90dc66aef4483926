using System.Text.RegularExpressions;

namespace ClusterPortal.Server.Tests.Cli.BothBackEnds;

/// <summary>A command line, and what it must do both through a portal and on a node.</summary>
/// <param name="Line">Its words are separated by single spaces.</param>
/// <param name="Says">A pattern that both sides must print, so that the same nonsense does not pass.</param>
internal sealed record CommandRow(string Line, int ExitCode, string Says)
{
    /// <summary>What differs between any two runs, and what stands in for it.</summary>
    private static readonly (string Pattern, string Fixed)[] Volatile =
    [
        (@"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?(Z|\+\d\d:\d\d)?", "TIME"),
        (@"\d+\.\d\d:\d\d:\d\d", "UPTIME"),

        // A plan names the least downtime only from 0.1 s on, and each cluster has timed its own stops.
        (@"unknown downtime \(a start or stop", "DURATION of downtime (a start or stop"),
        (@"(at most |at least |[\d.]+ (m?s )?to )?\b[\d.]+ m?s\b", "DURATION"),
        ("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "ID"),
        ("(?m)^clusterportal-agent:", "clusterportal:"),
        ("(?m)^.*loop-late.*\n", ""),
        (" +", " "),
    ];

    /// <summary>A command that succeeds prints its steps only if it takes more than 3 s.</summary>
    private static readonly Regex Step = new(@"^\[ *[\d.]+ s\] .*\n", RegexOptions.Multiline, Wait.Patience);

    /// <value>It changes nothing, so it is repeated until both clusters have come to the same state.</value>
    public bool OnlyReads { get; init; }

    /// <value>Only the matches of this pattern are compared, because the rest is known to one side alone. Null: everything is.</value>
    public string? Compared { get; init; }

    /// <value>What happens to both clusters first.</value>
    public Action<TwinClusters>? Before { get; init; }

    /// <summary>Null: both sides have done what the row says, in the same words.</summary>
    public string? Fault(Outcome portal, Outcome node)
    {
        if (portal.Code != ExitCode || node.Code != ExitCode)
            return $"the exit code is not {ExitCode}";
        if (!IsSaidIn(portal) || !IsSaidIn(node))
            return $"\"{Says}\" is not printed";
        if (Essence(portal.Out) != Essence(node.Out))
            return "standard output differs";
        return Essence(Notes(portal)) == Essence(Notes(node)) ? null : "standard error differs";
    }

    private static string Notes(Outcome outcome) => outcome.Code == 0 ? Step.Replace(outcome.Errors, "") : outcome.Errors;

    private static string Steady(string text) =>
        Volatile.Aggregate(text, (rest, one) => Regex.Replace(rest, one.Pattern, one.Fixed, RegexOptions.ExplicitCapture, Wait.Patience));

    private bool IsSaidIn(Outcome outcome) => Regex.IsMatch(Steady(outcome.Out + outcome.Errors), Says, RegexOptions.None, Wait.Patience);

    private string Essence(string text) => Compared is null ? Steady(text)
        : string.Join('\n', Regex.Matches(Steady(text), Compared, RegexOptions.Multiline, Wait.Patience).Select(match => match.Value));
}
