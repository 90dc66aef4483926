using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>Past failovers, and the readiness for the next.</summary>
internal static class FailoverView
{
    public static IEnumerable<string> Lines(IEnumerable<FailoverStory> failovers) => Table.Of(
        ["STARTED", "GROUP", "FROM", "TO", "CAUSE", "DOWNTIME", "FAILED-CHECK"],
        failovers.Select(one => new[] { Wording.Time(one.StartedAt), one.Group, one.From, one.To, one.Cause, Downtime(one), Check(one) }));

    /// <summary>Null: it is unknown. One figure keeps its milliseconds.</summary>
    public static string? Downtime(FailoverStory move)
    {
        if (!move.Finished)
            return "unfinished";
        if (ShownDowntime.Of(move) is not { } downtime)
            return null;
        var isRange = downtime.Form is DowntimeForm.Range or DowntimeForm.Figure;
        return isRange ? Wording.Downtime(downtime) : Wording.Downtime(downtime, FormattableString.Invariant($"{downtime.Ms} ms"));
    }

    public static IEnumerable<string> Lines(FailoverReadiness readiness)
    {
        yield return $"Readiness: {readiness.Word} ({readiness.Checked} of {readiness.Failures} single failures simulated)";
        if (readiness.FromTopologyOnly)
            yield return "Judged from the topology alone: no agent is reporting.";
        if (readiness.Stopped.Count > 0)
            yield return "Not running: " + string.Join(", ", readiness.Stopped);
        foreach (var risk in readiness.Risks)
        {
            yield return $"  {risk.Message} [{risk.Reason}]";
            yield return $"    remedy: {risk.Remedy}";
        }
    }

    private static string? Check(FailoverStory move) => move switch
    {
        { ConditionError: null or "" } => move.Condition,
        { Condition: null } => move.ConditionError,
        _ => $"{move.Condition}: {move.ConditionError}",
    };
}
