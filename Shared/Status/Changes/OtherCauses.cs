using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>What a lost node or a later revision may have stopped. Undoing the watched change would not bring that back.</summary>
/// <param name="plan">Of the watched change.</param>
/// <param name="isFollowed">A later revision is in force.</param>
internal sealed class OtherCauses(ClusterView before, TopologyPlan plan, ClusterView now, bool isFollowed)
{
    private readonly List<string[]> _changed = [.. plan.Changes.Select(change => change.Pointer.Split('/'))];

    /// <summary>In the form in which a plan announces them.</summary>
    public List<Impact> Stops()
    {
        var ties = new GroupTies(before);
        var touched = ties.Around(before.Groups.Select(group => group.Name).Where(IsTouched), _ => true);
        var stranded = ties.Around(before.Groups.Where(IsStranded).Select(group => group.Name), _ => true);
        var groups = before.Groups.Where(group => stranded.Contains(group.Name) || (isFollowed && !touched.Contains(group.Name)));
        var services = before.Services.Concat(before.UnmanagedServices).Select(service => service.Declared)
            .Where(service => IsExplained(service, stranded, touched));
        return
        [
            .. groups.SelectMany(group => ServedParts.PartsOf(group.Enabled.Resources), (group, part) => Stop(part, group.Name)),
            .. services.Select(service => Stop((ImpactKind.Service, service.Name), group: null)),
        ];
    }

    private static Impact Stop((string Kind, string Subject) part, string? group) =>
        new(part.Kind, part.Subject, ImpactEffect.Stop, Message: "") { Group = group };

    private bool IsTouched(string group) => plan.Impacts.Any(impact => impact.Group == group) || Changes("groups", group)
        || _changed.Exists(path => path is not [_, "groups" or "virtualServices" or "description" or "alerts", ..]);

    private bool Changes(string list, string name) => _changed.Exists(path => path[1] == list && (path.Length == 2 || path[2] == name));

    /// <summary>It waits for proof that a lost node is off, or none of the nodes that could run it before is left.</summary>
    private bool IsStranded(GroupView group)
    {
        if (HasFailedSince(group))
            return false;
        if (now.Group(group.Name)?.Plan?.WaitingFor == WaitReasons.Fencing)
            return true;
        var faulty = group.Unfit.Select(candidate => candidate.Node).ToHashSet(StringComparer.Ordinal);
        var allowed = (group.Plan?.Candidates ?? []).Where(c => c.Reason is not (ExclusionReason.NoRole or ExclusionReason.NotPreferred));
        return !allowed.Select(candidate => candidate.Node).Where(node => !faulty.Contains(node)).Concat(group.Owners).Any(IsLeft);
    }

    /// <summary>A node that is left has tried it, so it does not lack a node.</summary>
    private bool HasFailedSince(GroupView group) => (now.Group(group.Name)?.Reports ?? []).Any(on =>
        on.Report.FailCount > group.Reports.Where(earlier => earlier.Node == on.Node).Sum(earlier => earlier.Report.FailCount));

    private bool IsLeft(string node)
    {
        var declared = now.Status.Topology.Nodes.FirstOrDefault(one => one.Name == node);
        var isTakenAway = declared is { Standby: true } or { Maintenance: true } && !Changes("nodes", node);
        return now.Members.Contains(node) && !isTakenAway;
    }

    private bool IsExplained(VirtualService service, HashSet<string> stranded, HashSet<string> touched)
    {
        var group = service.Group ?? before.Served.OfService(service.Name)?.Group ?? "";
        var isOwn = Changes("virtualServices", service.Name);
        if (stranded.Contains(group) || (isFollowed && !isOwn && !touched.Contains(group)))
            return true;
        var nodes = new ServerNodes(before.Status.Topology);
        var kept = now.Status.Topology.VirtualServices.Where(one => one.Name == service.Name).SelectMany(ServerHealth.Candidates)
            .Select(server => server.Address).ToHashSet(StringComparer.Ordinal);
        return !before.HealthOf(service.Name).Taking(service).Where(server => isOwn || kept.Contains(server.Address))
            .Any(server => nodes.Of(server) is not { } node || now.Members.Contains(node));
    }
}
