using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>
/// Notices that an action which takes a node or a real server away has left clients without service, because a reserve has failed
/// meanwhile. A stop for which there was no reserve has been announced, and one that a later edit causes is meant.
/// </summary>
/// <param name="node">The node that the action puts in standby, if any.</param>
internal sealed class ServiceLoss(Reserves reserves, string? node)
{
    /// <summary>One late check or one short pause of the network must not end an action.</summary>
    internal static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    private readonly HashSet<string> _nodes = new(reserves.Nodes, StringComparer.Ordinal);
    private readonly HashSet<string> _servers = new(reserves.Servers, StringComparer.Ordinal);
    private readonly GracePeriod _grace = new(Grace);

    /// <summary>Null: nothing is lost.</summary>
    public Sentence? Current(ClusterStatus now)
    {
        var view = ClusterView.Of(now);
        return view.Groups.Select(group => OfGroup(view, group)).Concat(view.Services.Select(service => OfService(view, service)))
            .FirstOrDefault(loss => loss is not null);
    }

    /// <summary>The same, once it has lasted. Each look must ask this.</summary>
    public Sentence? Lasting(ClusterStatus now) => _grace.Lasting(now, Current(now)) is { } loss ? (Sentence)$"{loss}." : null;

    private Sentence? OfGroup(ClusterView view, GroupView group)
    {
        if (node is null || group is not { IsWanted: true, Owners: [] } || !IsReserve(view, group, node, mayBeInStandby: true))
            return null;
        if (group.Declared.OnEveryMember)
            return OfClone(view, group);
        return group.Plan is { Target: null } && FailedReserve(view, group) is { } failed
            ? (Sentence)$"{group.Name} runs nowhere, because {Exclusions.Describe(failed)}"
            : null;
    }

    private CandidateReport? FailedReserve(ClusterView view, GroupView group) =>
        Reserves.Unavailable(group).FirstOrDefault(other => other.Node != node && IsReserve(view, group, other.Node));

    private Sentence? OfClone(ClusterView view, GroupView group)
    {
        var others = view.Status.Topology.Nodes.Select(other => other.Name).Where(other => other != node && IsReserve(view, group, other));
        var failed = group.Reports.Where(on => on.Report.State == GroupState.Failed).Select(on => on.Node);
        var isAnyLeft = others.Except(failed, StringComparer.Ordinal).Any(view.Members.Contains);
        return others.Any() && !isAnyLeft ? (Sentence)$"{group.Name} no longer runs on any other node" : null;
    }

    /// <summary>A later edit that takes the node away had a plan of its own, which knew of this action.</summary>
    private bool IsReserve(ClusterView view, GroupView group, string name, bool mayBeInStandby = false)
    {
        var declared = view.Status.Topology.Nodes.FirstOrDefault(one => one.Name == name);
        if (declared is not { Maintenance: false } || !_nodes.Contains(Reserves.NameOf(group, name)))
            return false;
        return mayBeInStandby || !declared.Standby || reserves.Draining.Contains(name, StringComparer.Ordinal);
    }

    private Sentence? OfService(ClusterView view, ServiceView service)
    {
        if (service.Outage(view.Status.Cluster.Revision) is null)
            return null;
        var declared = ServerHealth.Candidates(service.Declared).Select(server => new ServiceServer(service.Declared, server));
        if (declared.FirstOrDefault(one => _servers.Contains(one.Name)) is { } failed)
            return $"{service.Declared.Name} has no real server left, because {failed.Endpoint} has failed";
        return HasOnlyCutOffDirector(view, service)
            ? (Sentence)$"{service.Declared.Name} is on {service.Director!.Node}, which reaches no real server"
            : null;
    }

    /// <summary>The director that was to take over has failed, and the one that is left lacks the servers that this node reaches.</summary>
    private bool HasOnlyCutOffDirector(ClusterView view, ServiceView service)
    {
        if (node is null || service.Director!.Node == node || DrainProgress.GroupOf(view, service.Declared) is not { } group)
            return false;
        var health = view.HealthOn(node, service.Declared.Name);
        return IsReserve(view, group, node, mayBeInStandby: true) && FailedReserve(view, group) is not null
            && ServerHealth.Candidates(service.Declared).Any(server => health.StateOf(service.Declared, server) == CheckState.Up);
    }
}
