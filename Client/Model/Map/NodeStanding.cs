using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Map;

/// <summary>How one node stands, as a grade and a word (resource <c>Node_</c> and the word).</summary>
public static class NodeStanding
{
    public static (string Grade, string Word) Of(ClusterStatus status, NodeStatus node, DateTimeOffset now)
    {
        var view = ClusterView.Of(status, now);
        if (view.ReportOf(node.Name) is { } report)
            return OwnWord(view, report);
        if (view.IsSeenByPeers(node.Name) || (view.IsObserved && node.Enrolled))
            return ("warn", "agent-away");
        if (view.Problems.Any(problem => problem.Subject == node.Name && ProblemWords.IsPlannedAbsence(problem)))
            return ("warn", "away");
        // A portal that has restarted has no report of a node that is down.
        if ((view.Reports.Count > 0 && node.Report is not null)
            || view.Problems.Any(problem => problem.Code == ProblemCode.NodeLost && problem.Subject == node.Name))
            return ("bad", "silent");
        if (!node.Enrolled)
            return ("unknown", "not-enrolled");
        return ("unknown", node.Report is null ? "never" : "stale");
    }

    public static IReadOnlyList<string> GradesOf(ClusterStatus status, DateTimeOffset now) =>
        [.. status.Nodes.Select(node => Of(status, node, now).Grade)];

    private static (string Grade, string Word) OwnWord(ClusterView view, NodeReport report)
    {
        var membership = report.Membership;
        if (report.IsObserving())
            return (report.IsOnlyWatching() ? "good" : "warn", "observing");
        if (!membership.Quorate && !view.IsObserved) // a new witness has none until the take-over
            return ("bad", "no-quorum");
        if (membership.Maintenance)
            return ("warn", "maintenance");
        if (view.Status.Topology.Nodes.Any(one => one.Name == report.Node && one.OutOfService is not null))
            return ("warn", "out-of-service");
        if (membership.Standby)
            return ("warn", "standby");
        if (report.Groups.Any(g => g.State is GroupState.Failed or GroupState.Blocked))
            return ("bad", "group-failed");
        return ("good", membership.Coordinator == report.Node ? "coordinator" : "member");
    }
}
