using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model;

/// <summary>A group, where it runs, and why there.</summary>
/// <param name="Node">Who runs it, or last said to have it; null: nobody.</param>
/// <param name="Failures">On all nodes, since they were forgotten last.</param>
/// <param name="Plan">The coordinator's reasons; null: none is heard.</param>
/// <param name="SaidBy">The coordinator.</param>
/// <param name="At">When it said so.</param>
public sealed record GroupRow(Group Declared, string? Node, GroupState State, string? Error, int Failures, PlacementReport? Plan,
    string? SaidBy, DateTimeOffset? At)
{
    /// <value>Where it runs, or starts, stops or is blocked. A node on which it has failed runs nothing of it.</value>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <value>No node reports it, but one that does not reach the portal may run it.</value>
    public bool IsUnknown { get; init; }

    public bool IsHeld { get; init; }

    public bool IsRunning => State == GroupState.Started && !IsHeld;

    public string Grade => IsUnknown ? "unknown" : Grades.Of(State, IsHeld);

    public string Word => Grades.Word(State, IsHeld);
}

public static class GroupRows
{
    public static IReadOnlyList<GroupRow> Of(ClusterStatus status, DateTimeOffset now) =>
    [
        .. ClusterView.Of(status, now).Groups.Select(group => new GroupRow(
            group.Declared, group.Foremost?.Node, group.Foremost?.Report.State ?? GroupState.Stopped, group.Foremost?.Report.Error,
            group.Reports.Sum(r => r.Report.FailCount), group.Plan, group.PlannedBy,
            status.Nodes.FirstOrDefault(n => n.Name == group.PlannedBy)?.ReportedAt)
        {
            IsUnknown = group.Foremost is null && !SeesAll(ClusterView.Of(status, now), group),
            IsHeld = group.Foremost?.Report.IsHeld() == true,
            Nodes = group.Foremost switch
            {
                null or (_, { State: GroupState.Failed }) => [],
                (_, { HoldRemainingMs: not null }) => [.. group.Reports.Where(on => on.Report.IsHeld()).Select(on => on.Node)],
                (_, { State: GroupState.Started }) => group.Owners,
                var (node, _) => [node],
            },
        }),
    ];

    internal static bool SeesAll(ClusterView view) => view.Reports.Count > 0 && view.Members.All(view.IsReporting);

    internal static bool SeesAll(ClusterView view, GroupView group) => view.IsObserved ? Watching.SeesAll(view, group) : SeesAll(view);
}
