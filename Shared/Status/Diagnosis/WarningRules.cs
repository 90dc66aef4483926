using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>A node's warnings as problems, one for each node and code.</summary>
internal static class WarningRules
{
    public static IEnumerable<Finding> Of(ClusterView view) =>
        from report in view.Reports
        from warning in report.Warnings.DistinctBy(ReportFacts.CodeOf, StringComparer.Ordinal)
        let code = ReportFacts.CodeOf(warning)
        let rule = Rule(code)
        select new Finding(code, rule.Severity, SubjectKind.Node, report.Node,
            $"{report.Node} warns: {KeyedText.OrLegacy(warning)}", rule.Remedy)
        {
            Data = [("warning", warning)],
            Action = code == NodeWarning.CopyAdopted && report.Groups.FirstOrDefault(g => g.CopyAdopted == true) is { } adopted
                ? new(OperationKind.Cleanup, report.Node, adopted.Group)
                : null,
        };

    /// <summary>The warnings that put data, clients or the next failover at risk change the verdict and open an alert.</summary>
    private static (ProblemSeverity Severity, Sentence Remedy) Rule(string code) => code switch
    {
        NodeWarning.DiskRefuses or NodeWarning.StateUnwritable =>
            (Warning, $"Free some space in the agent's state directory, or repair its disk."),
        NodeWarning.LeftOver => (Critical, $"Stop that resource by hand. The node then rejoins the cluster."),
        NodeWarning.ForeignAddress => (Warning,
            $"If the host needs the address, remove the VIP from the topology. Otherwise remove the address from the host."),
        NodeWarning.DuplicateAddress => (Critical, $"Find the other host by its MAC address, and stop it from answering for the VIP."),
        NodeWarning.UnorderedCopy => (Critical, $"Check which copy is in use, stop the other, and disable its unit."),
        NodeWarning.CopyAdopted => (Warning, $"Clear the group's fail count to end the warning."),
        NodeWarning.EditDeferred => (Info, $"Make the group managed and end the node's maintenance, or roll the change back."),
        NodeWarning.LongLease => (Info, OutageRules.Wait),
        NodeWarning.FailoverDelayed => (Warning, $"Bring that node back, or wait. A lease cannot be shortened safely."),
        NodeWarning.WatchdogRefused => (Warning, $"Check that the watchdog device exists and that no other program has it open."),
        NodeWarning.Cloned => (Warning, $"Stop the agent on the copy, or enrol it as a node of its own."),
        NodeWarning.ReplicaFrozen => (Critical, $"Repair the replication link, or do what the warning says."),
        NodeWarning.ReplicaSplit => (Critical, $"Reconnect DRBD. After a split-brain, discard the secondary's changes."),
        NodeWarning.ReplicaDegraded => (Warning, $"Start the other copy or repair the replication link, and let DRBD resynchronise."),
        _ => (Info, $"See {code} in the troubleshooting guide."),
    };
}
