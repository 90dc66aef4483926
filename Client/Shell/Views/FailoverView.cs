using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>Past failovers, and the readiness for the next.</summary>
internal static class FailoverView
{
    public static IEnumerable<string> Lines(IEnumerable<FailoverStory> failovers) => Table.Of(
        ["STARTED", "GROUP", "FROM", "TO", "CAUSE", "DOWNTIME"],
        failovers.Select(one => new[]
        {
            Wording.Time(one.StartedAt), one.Group, one.From, one.To, one.Cause,
            !one.Finished ? "unfinished" : (one.DowntimeMs ?? one.ClientGapMs) is not { } ms ? null
                : Wording.Downtime($"{Math.Round(ms):0} ms", one.ClientGapMs is not null, one.DowntimeBound),
        }));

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
}
