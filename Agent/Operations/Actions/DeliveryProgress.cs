using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Whether routers and clouds send a group's traffic to a node that runs it.</summary>
internal static class DeliveryProgress
{
    /// <summary>Null: the owner has announced or attached every VIP and opened the probe port, or no owner reports.</summary>
    public static Sentence? WaitsFor(ClusterView view, GroupView group)
    {
        var waits = group.Owners.Select(view.ReportOf).OfType<NodeReport>().Select(owner => WaitsFor(owner, group));
        // One active-active director is enough. Any other group's second owner is the former one, whose next report is late.
        return group.Declared.OnEveryMember ? waits.MinBy(wait => wait is not null) : waits.FirstOrDefault(wait => wait is not null);
    }

    /// <summary>The coordinator knows that a group runs, but only its owner knows what the routing daemon or the cloud has done.</summary>
    public static Sentence? Unreported(ClusterView view, GroupView group) =>
        group.Plan?.Target is { } target && !view.IsReporting(target) && group.Enabled.DeliveredVips()
            .Any(vip => vip.Routed != true || view.Status.Topology.Routing?.Daemon != BgpDaemon.Other)
            ? (Sentence)$"{target} does not report whether traffic for {group.Name} reaches it"
            : null;

    /// <summary>The VIPs that count as attached only because the attach command has succeeded.</summary>
    public static IEnumerable<Sentence> Unconfirmed(ClusterView view, GroupView moved) =>
        from owner in view.Reports
        from cloud in owner.Cloud ?? []
        where cloud.Group == moved.Name && cloud.State == CloudState.Unknown
        select (Sentence)$"{owner.Node} cannot check that {cloud.Address} is still attached: {Sentence.Reported(cloud.Detail)}";

    /// <summary>Null: the node knows of no fault.</summary>
    public static Sentence? Fault(ClusterView view, GroupView group, string node) =>
        view.ReportOf(node)?.DeliveryFault(group.Name) is { } fault
            ? (Sentence)$"Traffic for {group.Name} cannot reach {node}: {Sentence.Reported(fault.Detail)}"
            : null;

    /// <summary>The owner's fault, once the coordinator knows of it and has no better node.</summary>
    public static Sentence? LastingFault(ClusterView view, GroupView group) =>
        group is { Owners: [var owner], Plan: { } plan } && plan.Target == owner
        && view.ReportOf(owner) is { } report && Fails(report, group)
        && plan.Candidates.Any(one => one.Node == owner && new Eligibility(default, one.Weight ?? 0).IsLastResort)
            ? Fault(view, group, owner)
            : null;

    /// <summary>A new owner briefly keeps the mark of an earlier failure or test, which says nothing about this attempt.</summary>
    private static bool Fails(NodeReport owner, GroupView group) =>
        group.Addresses.Intersect(owner.Routing?.Unannounced ?? [], StringComparer.Ordinal).Any()
        || (owner.Cloud ?? []).Any(cloud => cloud.Group == group.Name && cloud.State == CloudState.Failed);

    private static Sentence? WaitsFor(NodeReport owner, GroupView group)
    {
        var due = DueAddresses(owner, group).ToHashSet(StringComparer.Ordinal);
        var vips = group.Enabled.DeliveredVips().Where(vip => due.Contains(vip.Address)).ToList();
        var routed = vips.Where(vip => vip.Routed == true).Select(vip => vip.Address);
        var silent = owner.Routing?.Announced is { } announced ? routed.Except(announced, StringComparer.Ordinal)
            : routed.Intersect(owner.Routing?.Unannounced ?? [], StringComparer.Ordinal);
        if (silent.FirstOrDefault() is { } unannounced)
            return $"{owner.Node} does not announce {unannounced} yet";
        if (vips.Find(vip => vip.Attach is not null && !IsReady(vip)) is { } unattached)
            return $"{unattached.Address} is not attached to {owner.Node} yet";
        return group.Declared.ProbePort is null || vips.Count == 0 || IsReady(vip: null) ? null
            : (Sentence)$"the probe port of {group.Name} is not open on {owner.Node} yet";

        bool IsReady(IpResource? vip) => (owner.Cloud ?? []).Any(cloud =>
            cloud.Group == group.Name && cloud.Address == vip?.Address && cloud.State is CloudState.Ready or CloudState.Unknown);
    }

    /// <summary>The VIPs that the owner has started. It need not hold them: its lease may have lapsed for a moment.</summary>
    private static IEnumerable<string> DueAddresses(NodeReport owner, GroupView group)
    {
        var state = group.Reports.First(on => on.Node == owner.Node).Report;
        var inService = state.ResourcesInService(group.Enabled).OfType<IpResource>().Select(vip => vip.Address);
        return inService.Intersect(owner.Addresses.Select(known => known.Address), StringComparer.Ordinal);
    }
}
