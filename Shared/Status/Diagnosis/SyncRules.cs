using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Directors of one group that both run the connection sync, while its messages do not get from one to the other.</summary>
internal static class SyncRules
{
    public static IEnumerable<Finding> Of(ClusterView view) =>
        from report in view.Reports
        where report.Table.SyncUnheard is [_, ..]
        let unheard = report.Table.SyncUnheard!
            .Where(peer => view.ReportOf(peer)?.Table.SyncUnheard is not null && ShareGroup(view, report.Node, peer)).ToList()
        where unheard.Count > 0
        select new Finding(ProblemCode.SyncUnheard, ProblemSeverity.Warning, SubjectKind.Node, report.Node,
            $"{report.Node} hears no connection sync from {Names(unheard)}, so connections that move to it can be reset.",
            ProblemRemedies.ConnectSync);

    private static bool ShareGroup(ClusterView view, string one, string other) => view.Groups.Any(group =>
        group.IsWanted && group.Enabled.Resources.Any(resource => resource is DirectorResource { SyncDaemon: not null })
        && Topology.Rules.GroupRules.Allowed(group.Declared, one) && Topology.Rules.GroupRules.Allowed(group.Declared, other));
}
