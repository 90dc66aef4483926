using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>Compares the routes by which the nodes that may run a group would answer its clients.</summary>
public static class RouteComparison
{
    /// <summary>The node has the routes that its peers need, and those that the owner has lost.</summary>
    public static bool ReachesClients(ClusterView view, GroupView group, string node)
    {
        return view.ReportOf(node)?.Routes is not { } own || (Lacking(view, group, node) is null
            && !view.Deciding.SelectMany(report => report.Traffic ?? [])
                .Any(port => port.Group == group.Name && IPNetwork.TryParse(port.LostRoute, out var lost) && Best(own, lost) is []));
    }

    /// <summary>
    /// A network in which a peer has answered clients of the VIP, and which this node cannot reach; null: there is none.
    /// </summary>
    public static string? UnreachedClients(ClusterView view, GroupView group, string vip, string node)
    {
        return Pairs(view, group, node).FirstOrDefault(one => one is { Own: [], Route.UsedBy: { } used } && ClientCheck.IsSame(used, vip))
            .Route?.Network;
    }

    /// <summary>A route of a peer to a network that this node cannot reach; null: there is none.</summary>
    internal static (string Peer, RouteReport Route)? Lacking(ClusterView view, GroupView group, string node)
    {
        foreach (var (peer, route, own) in Pairs(view, group, node))
        {
            if (own.Count == 0)
                return (peer, route);
        }

        return null;
    }

    /// <summary>The owner's route, if this standby is on the same link and uses another gateway.</summary>
    internal static (string Peer, RouteReport Route, string Gateway)? Deviating(ClusterView view, GroupView group, string node)
    {
        if (group.Owners is not [var owner] || group.Enabled.Resources.Any(resource => resource is IpResource { Routed: true }))
            return null;
        foreach (var (peer, route, own) in Pairs(view, group, node))
        {
            if (peer == owner && own is [{ Gateway: { } gateway }, ..] && own[0].Network == route.Network && IsOnLink(route.Gateway)
                && !view.ReportOf(owner)!.Routes!.Any(its =>
                    its.Network == route.Network && own.Exists(one => one.Gateway == its.Gateway)))
                return (peer, route, gateway);
        }

        return null;

        bool IsOnLink(string? gateway) => IPAddress.TryParse(gateway, out var address) && view.ReportOf(node)!.Routes!
            .Any(one => one is { Gateway: null, Blocks: false } && Parse(one) is { PrefixLength: > 0 } link && link.Contains(address));
    }

    /// <summary>Each route that a peer needs, with the node's best routes to that network.</summary>
    private static IEnumerable<(string Peer, RouteReport Route, List<RouteReport> Own)> Pairs(ClusterView view, GroupView group,
        string node)
    {
        if (view.ReportOf(node)?.Routes is not { } own || !ClusterJudge.MayRun(view.Status.Topology, group.Declared, node))
            return [];
        var (declared, vips) = (group.Declared, group.Addresses);
        return from peer in view.Deciding
               where peer.Node != node
               from route in peer.Routes ?? []
               where route is { IsNeeded: true } && !own.Contains(route)
               let network = Parse(route)
               where network is not null && vips.Any(vip => IsIPv6(vip) == IsIPv6(route.Network))
                   && ClusterJudge.MayRun(view.Status.Topology, declared, peer.Node)
               select (peer.Node, route, Best(own, network.GetValueOrDefault()));
    }

    private static List<RouteReport> Best(IReadOnlyList<RouteReport> routes, IPNetwork network) =>
    [
        .. routes.Where(route =>
            Parse(route) is { } wide && wide.PrefixLength <= network.PrefixLength && wide.Contains(network.BaseAddress))
            .GroupBy(route => Parse(route)!.Value.PrefixLength).MaxBy(alike => alike.Key)?.Where(route => !route.Blocks) ?? [],
    ];

    private static IPNetwork? Parse(RouteReport? route) => IPNetwork.TryParse(route?.Network, out var network) ? network : null;

    private static bool IsIPv6(string text) => text.Contains(':', StringComparison.Ordinal);
}
