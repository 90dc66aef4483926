using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>A node's warnings as problems, one for each node and code.</summary>
internal static class WarningRules
{
    public static IEnumerable<Finding> Of(ClusterView view) =>
        from report in view.Reports
        from warning in report.Warnings.DistinctBy(ReportFacts.CodeOf, StringComparer.Ordinal)
        let code = ReportFacts.CodeOf(warning)
        select new Finding(code, Severity(code), SubjectKind.Node, report.Node,
            $"{report.Node} warns: {KeyedText.OrLegacy(warning)}",
            WarningRemedies.For(code, warning, view.Status.Topology) ?? ProblemRemedies.SeeGuide(code))
        {
            Data = [("warning", warning)],
            Action = code == NodeWarning.CopyAdopted && report.Groups.FirstOrDefault(g => g.CopyAdopted == true) is { } adopted
                ? new(OperationKind.Cleanup, report.Node, adopted.Group)
                : null,
        };

    /// <summary>The warnings that put data, clients or the next failover at risk change the verdict and open an alert.</summary>
    private static ProblemSeverity Severity(string code) => code switch
    {
        NodeWarning.LeftOver or NodeWarning.DuplicateAddress or NodeWarning.UnorderedCopy or NodeWarning.ReplicaFrozen
            or NodeWarning.ReplicaLost or NodeWarning.ReplicaSplit => Critical,
        NodeWarning.DiskRefuses or NodeWarning.StateUnwritable or NodeWarning.ForeignAddress or NodeWarning.CopyAdopted
            or NodeWarning.FailoverDelayed or NodeWarning.WatchdogRefused or NodeWarning.Cloned or NodeWarning.ReplicaDegraded
            or NodeWarning.GracefulRestart or NodeWarning.Dismissed or NodeWarning.FormerNode => Warning,
        _ => Info,
    };
}
