using System.Text.RegularExpressions;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Warns of checks that cannot move a group. Many setups fail over only because a script stops keepalived.</summary>
internal static partial class KeepalivedLostFailover
{
    public static void WarnOfScripts(ImportContext context, List<KeepalivedFile> files)
    {
        var (stops, looks) = (Stoppers(context), Running(context, KeepalivedDependence.LooksForIt));
        foreach (var statement in files.SelectMany(file => file.Statements).Where(RunsProgram))
        {
            if (stops(statement))
                statement.Line.Warning(statement.Column, WarningKind.LostFailover,
                    $"This script stops or restarts keepalived, which no longer moves the VIPs. "
                    + $"To fail over, let a tracked script exit with 1, and remove its weight.");
            else if (statement.Name == "script" && looks(statement))
                WarnOfDependence(statement);
        }

        foreach (var tracked in files.SelectMany(file => file.Statements).Where(statement => statement.Name == "process"))
        {
            if (tracked.Value.Split('/')[^1] == "keepalived")
                WarnOfDependence(tracked);
        }
    }

    public static Func<Statement, bool> Stoppers(ImportContext context) => Running(context, StopsKeepalived);

    public static void WarnOfWeights(Topology.Group group, SourceLine line)
    {
        var weighted = (group.Conditions ?? []).Where(condition => condition.Weight != 0).ToList();
        // A tracked file multiplies its weight by any number.
        if (weighted.Count == 0 || group.Preferences.Count < 2 || weighted.Exists(condition => condition is FileCondition))
            return;
        var ranges = group.Preferences.Select(preference =>
        {
            var changes = weighted.Where(c => c.Nodes.Count == 0 || c.Nodes.Contains(preference.Node, StringComparer.Ordinal))
                .Select(c => c.Reverse ? -c.Weight : c.Weight).ToList();
            return (Least: preference.Score + changes.Where(w => w < 0).Sum(), Most: preference.Score + changes.Where(w => w > 0).Sum());
        }).OrderByDescending(range => range.Most).ThenByDescending(range => range.Least).ToList();
        if (ranges.Skip(1).All(other => other.Most <= ranges[0].Least))
            line.Warning(1, WarningKind.LostFailover,
                $"The weights of {group.Name} are too small to put another node first, so these checks never move it. "
                + $"To fail over, let the check exit with 1, and remove its weight.");
    }

    /// <summary>Tells whether a statement runs such a command, itself or in a script that is among the files.</summary>
    private static Func<Statement, bool> Running(ImportContext context, Func<string, bool> matches)
    {
        var scripts = context.Each(FormatKind.Script).Concat(context.Each(FormatKind.LvsScript)).Concat(context.Each(FormatKind.Unknown))
            .Where(script => script.Statements.Any(matches)).Select(script => script.Path[^1]).ToHashSet(StringComparer.Ordinal);
        return statement => string.Join(' ', statement.Words.Skip(1).Select(word => word.Text)) is var command
            && (matches(command) || scripts.Overlaps(command.Split(' ', '/', '\'', ';')));
    }

    private static void WarnOfDependence(Statement statement) => statement.Line.Warning(statement.Column, WarningKind.LostFailover,
        $"This check looks for keepalived, which the take-over ends. Remove its condition from the topology before that.");

    private static bool RunsProgram(Statement statement) =>
        statement.Name is "script" or "misc_path" or "quorum_down" || statement.Name.StartsWith("notify", StringComparison.Ordinal);

    public static bool StopsKeepalived(string command) => Stop().IsMatch(KeepalivedDependence.WithoutBrackets(command.Split(" #")[0]));

    /// <summary>Signal 0 only asks whether the process exists.</summary>
    [GeneratedRegex(@"\b(stop|restart|disable\s+--now|p?kill|killall|killproc)\s(?!\s*-(0|s 0|HUP)\b)[^;&>]{0,100}"
        + @"\bkeepalived\b(?!/(?!\w+\.pid))"
        + @"|\bkeepalived(\.service)?\s+(stop|restart)\b|\bkeepalived\b.{0,200}\bxargs\s+(-r\s+)?kill\b",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Stop();
}
