using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Compares two rounds of reports: logs what began or ceased to fail, and says since when each state has lasted.</summary>
internal static class ConditionChanges
{
    /// <summary>
    /// One pulled cable may concern 255 groups. Beyond this many, the last event of a round names the groups of the rest.
    /// </summary>
    private const int MostEvents = 16;

    public static List<ConditionReport> Follow(IReadOnlyList<ConditionReport> before, List<ConditionReport> after,
        DateTimeOffset now, EventLog events)
    {
        var known = before.ToLookup(report => (report.Group, report.Kind, report.Name));
        var pairs = after.ConvertAll(report => (Was: known[(report.Group, report.Kind, report.Name)].FirstOrDefault(), Is: report));
        Log(events, EventKind.ConditionFailed, EventSeverity.Warning,
            [.. pairs.Where(p => Fails(p.Is) && !Fails(p.Was)).Select(p => p.Is)]);
        Log(events, EventKind.ConditionRecovered, EventSeverity.Info,
            [.. pairs.Where(p => Fails(p.Was) && !Fails(p.Is)).Select(p => p.Is)]);
        return pairs.ConvertAll(pair => pair.Is with { Since = pair.Was?.State == pair.Is.State ? pair.Was.Since : now });
    }

    private static bool Fails(ConditionReport? report) => report?.State == ConditionState.Failing;

    private static void Log(EventLog events, string kind, EventSeverity severity, List<ConditionReport> changed)
    {
        foreach (var (i, report) in changed.Take(MostEvents).Index())
        {
            var groups = i < MostEvents - 1 ? report.Group : Shortened([.. changed.Skip(i).Select(other => other.Group)]);
            events.Emit(kind, severity, ("group", groups), ("condition", report.Name), ("detail", report.Detail));
        }
    }

    private static string Shortened(List<string> groups) =>
        string.Join(", ", groups.Take(MostEvents))
        + (groups.Count > MostEvents ? FormattableString.Invariant($", +{groups.Count - MostEvents}") : "");
}
