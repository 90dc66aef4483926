using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Active-active groups that are served, but by fewer directors than declared or by directors that disagree.</summary>
internal static class DirectorRules
{
    /// <summary>Directors check at different moments, and report a large table some seconds late.</summary>
    private static readonly TimeSpan Convergence = TimeSpan.FromSeconds(15);

    public static IEnumerable<Finding> Of(ClusterView view) =>
        from held in view.Groups
        where held.IsWanted && held.Enabled.IsActiveActive()
        let active = Announcers(view, held)
        where active.Count > 0
        from finding in Tables(view, held, active).Prepend(Fewer(view, held, active)).OfType<Finding>()
        select finding;

    /// <summary>Every wanted group is served without a lease, so a lost quorum is no outage.</summary>
    public static bool ServeEverything(ClusterView view) => view.Groups.Where(group => group.IsWanted).ToList() is [_, ..] wanted
        && wanted.TrueForAll(group => group.Enabled.IsActiveActive() && Announcers(view, group).Count > 0);

    private static List<string> Announcers(ClusterView view, GroupView group) =>
        [.. group.Owners.Where(node => group.Addresses.All(vip => view.AnnouncersOf(vip).Contains(node, StringComparer.Ordinal)))];

    private static Finding? Fewer(ClusterView view, GroupView group, List<string> active)
    {
        var declared = ActiveActive.Directors(view.Status.Topology, group.Declared).ToList();
        var missing = declared.Except(active, StringComparer.Ordinal)
            .Where(node => view.IsReporting(node) || !view.IsSeenByPeers(node)).ToList();
        if (missing.Count == 0)
            return null;
        var reports = missing.Select(view.ReportOf).OfType<NodeReport>().ToList();
        var conditions = reports.SelectMany(report => report.Conditions).Where(c => c.Group == group.Name).ToList();
        var remedy = reports.Exists(report => report.Routing is { Answers: true, Unannounced.Count: > 0 } routing
                && routing.Peerings.All(peering => peering.IsUp())) ? ProblemRemedies.ExportVips
            : conditions.Exists(c => c.State is ConditionState.Settling or ConditionState.Pending) ? ProblemRemedies.Wait
            : ProblemRemedies.MakeAvailable(Names(missing));
        return new(ProblemCode.FewerDirectors, Warning, SubjectKind.Group, group.Name,
            $"{declared.Count - missing.Count} of {declared.Count} directors announce {group.Name}. Missing: {Names(missing)}.", remedy)
        {
            Nodes = missing,
            Suspects =
            [
                .. missing.SelectMany(Absence),
                .. missing.SelectMany(node => Keys(node, ProblemCode.NodeStandby, ProblemCode.RoutingDown)),
                .. conditions.SelectMany(c => Keys($"{group.Name}/{c.Name}", ProblemCode.ConditionFailed)),
            ],
        };
    }

    private static IEnumerable<Finding> Tables(ClusterView view, GroupView group, List<string> active)
    {
        // An agent gets its peers' reports without their tables.
        var reports = active.Select(node => view.ReportOf(node)!)
            .Where(r => r.RevisionNumber == view.Status.Cluster.Revision && r.Table.Kind != TableKind.None).ToList();
        var checks = reports.SelectMany(r => r.Checks, (report, check) => (report.At, Check: check))
            .ToLookup(one => one.Check.Service, StringComparer.Ordinal);
        var rows = reports.SelectMany(r => r.Table.Services).ToLookup(row => row.Name, StringComparer.Ordinal);
        return
            from service in IpvsCompiler.ServicesOf(view.Status.Topology, @group.Enabled)
            let disputed = rows[service.Name].SelectMany(row => row.Destinations).Where(server => server.Weight > 0)
                .CountBy(server => server.Remote, StringComparer.Ordinal).Where(server => server.Value < reports.Count)
                .Select(server => server.Key).ToList()
            where disputed.Count > 0
                && !checks[service.Name].Any(one => one.Check.State == CheckState.Unknown || one.At - one.Check.Since < Convergence)
            select new Finding(ProblemCode.TablesDiffer, Warning, SubjectKind.Service, service.Name,
                $"Only some directors of {service.Name} use {Some(disputed)}, so a change of directors can reset connections.",
                ProblemRemedies.AlignTables)
            {
                Nodes = active,
                Suspects = disputed.SelectMany(server => Keys(server, ProblemCode.ServerDown))
                    .Concat(active.SelectMany(node => Keys(node, ProblemCode.ServersUnreachable))),
            };
    }
}
