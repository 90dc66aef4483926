using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>A new cluster gets its agents one by one. It has no clients yet, so a missing quorum or VIP is no outage.</summary>
internal static class Installation
{
    /// <summary>The verdict's <c>reason</c>.</summary>
    public const string Reason = "installing";

    /// <summary>After the deadtime, the last agent has joined the others within this time.</summary>
    private const int JoiningMs = 3_000;

    public static bool IsUnderWay(ClusterView view)
    {
        // A stored or transmitted snapshot carries the portal's knowledge in its verdict.
        var status = view.Status;
        var isNew = status.HasNeverRun || status.Verdict?.Data.GetValueOrDefault("reason") == Reason;
        if (!isNew || view.Reports.Count == 0 || !view.Groups.Any(group => group.IsWanted))
            return false;
        if (view.Reports.SelectMany(report => report.Groups).Any(HasBeenTried))
            return false;
        return status.Nodes.Any(node => node.Report is null) || IsJoining(view);
    }

    public static bool IsJoining(ClusterView view) =>
        view.Reports.Any(report => report.UptimeMs > 0 && report.UptimeMs < view.Status.Topology.Timing.DeadtimeMs + JoiningMs);

    /// <summary>The installation's progress, in place of the findings that only follow from it.</summary>
    public static IEnumerable<Finding> Explain(ClusterView view, IEnumerable<Finding> findings)
    {
        var nodes = view.Status.Nodes;
        var remedy = nodes.FirstOrDefault(node => node.Report is null) switch
        {
            null => ProblemRemedies.Wait,
            { Enrolled: true } silent => ProblemRemedies.AskAgent(silent.Name),
            var bare => ProblemRemedies.InstallAgent(bare.Name),
        };
        var progress = new Finding(ProblemCode.WaitingForAgents, ProblemSeverity.Warning, SubjectKind.Cluster, "",
            $"The cluster has not started yet. Agents installed: {nodes.Count(node => node.Enrolled)} of {nodes.Count}.", remedy);
        return findings.Where(finding => !IsExpected(finding)).Prepend(progress);
    }

    private static bool HasBeenTried(GroupReport group) =>
        group.HasFailed() || group.State is not (GroupState.Stopped or GroupState.Starting);

    private static bool IsExpected(Finding finding) => finding.Code is ProblemCode.NoQuorum or ProblemCode.NoCoordinator
        or ProblemCode.NodeLost or ProblemCode.NodePartitioned or ProblemCode.GroupDown or ProblemCode.AddressNowhere
        or ProblemCode.NoStandby or ProblemCode.ServiceDead;
}
