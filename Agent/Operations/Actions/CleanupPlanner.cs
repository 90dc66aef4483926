using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Plans the clearing of a group's failures on the nodes that have some.</summary>
internal sealed class CleanupPlanner(ClusterStatus before, string group)
{
    /// <summary>A report that was on its way during the cleanup still shows the old failure.</summary>
    private static readonly TimeSpan LatestReport = TimeSpan.FromSeconds(5);

    /// <param name="node">Null: each node that has something to clear.</param>
    public ActionPlan Plan(string? node)
    {
        var failed = before.Nodes.Where(n => node is null ? n.Report?.NeedsCleanup(group) == true : n.Name == node)
            .Select(n => n.Name).ToList();
        if (failed.Count == 0)
            return NothingToClean();
        var grace = new GracePeriod(LatestReport);
        return new ActionPlan($"{group} ({string.Join(", ", failed)})")
        {
            Nodes = failed,
            Command = new(default, OperationKind.Cleanup, group),
            WaitsFor = now => failed.Where(n => IsUncleared(now, n) || IsStopping(now, n))
                .Select(n => (Sentence)$"{n} has not cleared the failure yet").FirstOrDefault(),
            Failure = now => grace.Lasting(now, failed.Select(n => NewFailure(now, n)).FirstOrDefault(failure => failure is not null)),
            IsUnderWay = now => failed.Exists(n => IsStopping(now, n)),
        };
    }

    private static NodeReport? LastReport(ClusterStatus status, string node) => status.Nodes.FirstOrDefault(n => n.Name == node)?.Report;

    /// <summary>A node that only its peers hear may have a failure that no report shows.</summary>
    private ActionPlan NothingToClean() => new(group)
    {
        Findings = _ => [$"No node has a recorded failure of {group}."],
        Unmet = now => now.Nodes.Select(node => ActionPlanner.Unheard(ClusterView.Of(now), node.Name))
            .FirstOrDefault(unheard => unheard is not null),
    };

    /// <summary>The group can fail again between two looks, so that no report ever shows it cleared.</summary>
    private Sentence? NewFailure(ClusterStatus now, string node)
    {
        var view = ClusterView.Of(now);
        if (GroupIn(view.ReportOf(node)) is not { } report)
            return null;
        if (report.State == GroupState.Blocked)
            return Relocation.FailedStop(view, node, report);
        if (!report.HasFailed() || report.FailedAtUptimeMs == GroupIn(LastReport(before, node))?.FailedAtUptimeMs)
            return null;
        return $"{group} has failed again on {node}: {Sentence.Reported(report.Error)}";
    }

    /// <summary>A client test may fail anew as soon as the group has started.</summary>
    private bool IsUncleared(ClusterStatus now, string node) =>
        LastReport(now, node) is { } report && (report with { Observations = null }).NeedsCleanup(group);

    private bool IsStopping(ClusterStatus now, string node) => GroupIn(LastReport(now, node))?.State == GroupState.Stopping;

    private GroupReport? GroupIn(NodeReport? report) => report?.Groups.FirstOrDefault(one => one.Group == group);
}
