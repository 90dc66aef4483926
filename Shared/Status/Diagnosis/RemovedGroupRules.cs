using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Groups that have left the topology, but may still run because their stop has failed.</summary>
internal static class RemovedGroupRules
{
    public static IEnumerable<Finding> Of(ClusterView view) =>
        from blocked in view.Reports.SelectMany(node => node.Groups, (node, report) => (node.Node, Report: report))
            .Where(one => one.Report.State == GroupState.Blocked && view.Group(one.Report.Group) is null)
            .GroupBy(one => one.Report.Group, StringComparer.Ordinal)
        let nodes = blocked.Select(one => one.Node).ToList()
        let names = Finding.Names(nodes)
        let error = Sentence.Reported(blocked.First().Report.Error)
        select new Finding(ProblemCode.GroupFailed, Warning, SubjectKind.Group, blocked.Key,
            $"The removed group {blocked.Key} may still run on {names}, because its stop has failed: {error}",
            ProblemRemedies.CleanUp(blocked.Key, names))
        {
            Nodes = nodes,
            Action = new(OperationKind.Cleanup, Group: blocked.Key),
        };
}
