using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Groups that have left the topology, but may still run because their stop has failed.</summary>
internal static class RemovedGroupRules
{
    public static IEnumerable<Finding> Of(ClusterView view) =>
        from node in view.Reports
        from report in node.Groups
        where report.State == GroupState.Blocked && view.Group(report.Group) is null
        group (node.Node, report.Error) by report.Group into blocked
        let nodes = blocked.Select(one => one.Node).ToList()
        let names = Finding.Names(nodes)
        let error = Sentence.Reported(blocked.First().Error)
        select new Finding(ProblemCode.GroupFailed, Warning, SubjectKind.Group, blocked.Key,
            $"The removed group {blocked.Key} may still run on {names}, because its stop has failed: {error}",
            ProblemRemedies.CleanUp(blocked.Key, names))
        {
            Nodes = nodes,
            Action = new(OperationKind.Cleanup, Group: blocked.Key),
        };
}
