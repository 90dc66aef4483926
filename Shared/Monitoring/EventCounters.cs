using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Monitoring;

/// <summary>
/// Keys of <see cref="NodeReport.Counters"/> that count events. The agent counts them, so every portal replica and the agent's own
/// endpoint give the same number.
/// </summary>
public static class EventCounters
{
    public const string GroupStarts = "group-starts";
    public const string GroupFailures = "group-failures";
    public const string Fencings = "fencings";
    public const string FencingFailures = "fencing-failures";
    public const string RevisionsRefused = "revisions-refused";

    public static IReadOnlyList<string> All { get; } = [GroupStarts, GroupFailures, Fencings, FencingFailures, RevisionsRefused];

    /// <returns>Null: events of this kind are not counted.</returns>
    public static string? Of(string kind) => kind switch
    {
        EventKind.GroupStarted => GroupStarts,
        EventKind.GroupFailed or EventKind.GroupRestarting => GroupFailures,
        EventKind.NodeFenced => Fencings,
        EventKind.FencingFailed => FencingFailures,
        EventKind.RevisionRefused => RevisionsRefused,
        _ => null,
    };
}
