using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Diagnosis;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>The VIPs, resources and virtual services that ran before a change, and whose stop its plan does not announce.</summary>
internal sealed class ServedParts
{
    private readonly HashSet<(string Kind, string Subject)> _parts = [];

    public bool IsEmpty => _parts.Count == 0;

    public static ServedParts Of(ClusterView before, TopologyPlan plan)
    {
        var kept = new ServedParts();
        kept._parts.UnionWith(before.Groups.SelectMany(Running));
        var served = before.Services.Concat(before.UnmanagedServices.Where(s => s.Outage(before.Status.Cluster.Revision) is null));
        kept._parts.UnionWith(served.Where(s => s.Director is not null).Select(s => (ImpactKind.Service, s.Declared.Name)));
        kept._parts.ExceptWith(plan.Impacts.Where(impact => impact.Effect == ImpactEffect.Stop).Select(i => (i.Kind, i.Subject)));
        return kept;
    }

    /// <summary>The groups in which one of the parts does not run.</summary>
    public List<GroupView> DownIn(ClusterView view) =>
        [.. view.Groups.Where(group => group.IsWanted && PartsOf(group.Enabled.Resources).Except(Running(group)).Any(_parts.Contains))];

    /// <summary>The outages that are no problems of the status, because somebody may work on an unmanaged group by hand.</summary>
    public IEnumerable<Finding> DeadAndUnmanagedIn(ClusterView view) =>
        view.UnmanagedServices.Where(service => _parts.Contains((ImpactKind.Service, service.Declared.Name)))
            .Select(service => ServiceRules.Dead(view, service)).OfType<Finding>().Where(dead => dead.Severity == ProblemSeverity.Critical);

    public bool HasPartOf(GroupView group) => PartsOf(group.Enabled.Resources).Any(_parts.Contains);

    /// <summary>The problem is an outage of one of the virtual services or VIPs.</summary>
    public bool IsHitBy(ClusterProblem problem) => ClientOutcome.IsOutage(problem)
        && _parts.Contains(problem.SubjectKind == SubjectKind.Service
            ? (ImpactKind.Service, problem.Subject)
            : (ImpactKind.Vip, problem.Data.GetValueOrDefault("address", "")));

    /// <summary>An incomplete group runs without its last resources.</summary>
    public static IEnumerable<(string, string)> Running(GroupView group) => PartsOf(group.Reports.SelectMany(on => on.Report switch
    {
        { RunsUpTo: { } last, DeferredEdit: null } => group.Enabled.Resources.Reverse().SkipWhile(resource => resource.Name != last)
            .ExceptBy(on.Report.MissingVips ?? [], resource => resource.Name, StringComparer.Ordinal),
        { State: GroupState.Started } => group.Enabled.Resources,
        _ => [],
    }));

    /// <summary>By the names that a plan's impacts have, which outlast the renaming of a group.</summary>
    public static IEnumerable<(string, string)> PartsOf(IEnumerable<Resource> resources) => resources
        .Where(resource => resource is not DirectorResource && !GroupConditions.IsStoredScript(resource))
        .Select(resource => resource is IpResource vip ? (ImpactKind.Vip, vip.Address) : (ImpactKind.Resource, resource.Name));
}
