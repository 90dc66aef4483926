using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>A node's warnings as problems, one for each node, code and item.</summary>
internal static class WarningRules
{
    /// <summary>Of several warnings about one item.</summary>
    private const int MostDetails = 5;

    public static IEnumerable<Finding> Of(ClusterView view) =>
        from report in view.Reports
        from alike in report.Warnings.Distinct(StringComparer.Ordinal).Where(warning => !RepeatsFullDisk(report, warning))
            .GroupBy(warning => (Code: NodeWarning.CodeOf(warning), Item: WarningDescriptors.Of(warning).ItemOf(warning)))
        let descriptor = WarningDescriptors.Of(alike.Key.Code)
        let warning = alike.Take(MostDetails)
            .Aggregate((all, next) => Sentence.Text($"{all}; {NodeWarning.DetailOf(next)}"))
        let severity = CopyRules.HasLostWrites(warning) ? ProblemSeverity.Critical : Severity(descriptor, report)
        select new Finding(descriptor.Code, severity, SubjectKind.Node, report.Node,
            Message(report.Node, warning), Remedy(view, warning))
        {
            Item = alike.Key.Item,
            Data = [("warning", warning)],
            Suspects = descriptor.Code == NodeWarning.CannotCommit ? CopyRules.MissingStandbys(view, alike.Key.Item) : [],
            Action = descriptor.Code switch
            {
                NodeWarning.CopyAdopted when report.NeedsCleanup(alike.Key.Item ?? "") =>
                    new(OperationKind.Cleanup, report.Node, alike.Key.Item),
                NodeWarning.Flapping => new(OperationKind.Cleanup, report.Node, ReportFacts.GroupOfFlap(warning)),
                _ => null,
            },
        };

    /// <summary>The first event after the disk has filled up may come days later, and is no second fault.</summary>
    private static bool RepeatsFullDisk(NodeReport report, string warning) =>
        warning == NodeWarning.DiskRefuses && report.Warns(NodeWarning.DiskLow);

    private static Sentence Remedy(ClusterView view, string warning) => NodeWarning.CodeOf(warning) == NodeWarning.CopyNeedsRebuild
        ? CopyRules.RemedyOfHeldCopy(view, warning)
        : WarningDescriptors.RemedyOf(warning, view.Status.Topology);

    /// <summary>Most warnings explain themselves, but these have no words of their own.</summary>
    private static Sentence Message(string node, string warning) => NodeWarning.CodeOf(warning) switch
    {
        NodeWarning.RecordsUnconfirmed => (Sentence)($"A change of the voters waits for {NodeWarning.DetailOf(warning)}, because the "
            + $"other nodes may lack the latest attributes or DRBD records."),
        NodeWarning.CannotFork => $"{node} can start no process. Its services go on, but cannot be monitored, started or stopped.",
        NodeWarning.AlertUndelivered => $"Alerts do not reach {NodeWarning.DetailOf(warning)}",
        _ => $"{node} warns: {warning}",
    };

    /// <summary>An agent gives the reason for no-ip-vs as a warning of forwarding.</summary>
    private static ProblemSeverity Severity(WarningDescriptor descriptor, NodeReport report) =>
        descriptor.Code == NodeWarning.Forwarding && report.Warns(NodeWarning.NoIpvs)
            ? WarningDescriptors.Of(NodeWarning.NoIpvs).Severity
            : descriptor.Severity;
}
