using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class RouteDescriptor : ResourceDescriptor<RouteResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["RouteResource.destination"] = "A network with its prefix length, an address, or default.",
        ["RouteResource.via"] = "The gateway. A route requires via or interface.",
        ["RouteResource.interface"] = "The outgoing interface.",
        ["RouteResource.table"] = "The number of the routing table. Default: the main table.",
        ["RouteResource.tableName"] = "Instead of table: the table's name in the node's /etc/iproute2/rt_tables.",
        ["RouteResource.metric"] = "Among routes to one destination, the lowest metric wins.",
        ["RouteResource.source"] = "The source address of connections that the node opens over this route.",
        ["RouteResource.type"] = "Makes a route that forwards nothing, without via and interface.",
        ["RouteResource.onLink"] = "The gateway is on the interface's link, although it is outside its networks.",
        ["RouteResource.prepend"] = "The route goes before other routes to the same destination. Otherwise such a route fails the start.",
        ["RouteResource.trackCarrier"] = "When false, the group may run where the interface has no carrier. Default: true.",
    };

    protected override ResourceTraits Traits(RouteResource route) =>
        ResourceTraits.NetworkOnly | ResourceTraits.RoutingEntry | ResourceTraits.Probed;

    protected override void Check(RouteResource route, ClusterTopology topology, string at, Findings findings)
    {
        AddressForm.Ambiguous(route.Destination, at + "/destination", findings);
        var address = route.Destination == "default" ? null : AddressForm.Parse(route.Destination.Split('/', 2)[0]);
        if (route.Destination != "default"
            && (address is null || (route.Destination.Contains('/', StringComparison.Ordinal)
                && !IPNetwork.TryParse(route.Destination, out _))))
            findings.Error(at + "/destination", "not-a-network",
                $"\"{route.Destination}\" is not a valid destination. "
                + $"Use a network without host bits (10.1.0.0/16), an address, or default.");
        if (route.Via is not null && AddressForm.Check(route.Via, at + "/via", findings) is { } via
            && address is not null && via.AddressFamily != address.AddressFamily && via.AddressFamily is AddressFamily.InterNetwork)
            findings.Error(at + "/via", "wrong-family", $"An IPv6 destination needs an IPv6 gateway.");
        Names.Interface(route.Interface, at + "/interface", findings);
        if (route is { Via: null, Interface: null, Type: null })
            findings.Error(at, "required", $"A route needs via or interface.");
        RoutingRules.Table(route.Table, route.TableName, at, findings);
        findings.Range(at + "/metric", route.Metric ?? 0, 0, uint.MaxValue);
        if (route.Type is not null && (route.Via ?? route.Interface ?? route.Source) is not null)
            findings.Error(at + "/type", "route-type", $"A route with a type forwards nothing. Remove via, interface and source.");
        if (route.OnLink is true && (route.Via is null || route.Interface is null))
            findings.Error(at + "/onLink", "required", $"onLink needs via and interface.");
        var ipv6 = (route.Destination == "default" ? route.Via : route.Destination)?.Contains(':', StringComparison.Ordinal) ?? false;
        if (route.Source is not null && AddressForm.Check(route.Source, at + "/source", findings) is { } source
            && AddressForm.IsIpv6(source) != ipv6)
        {
            RoutingRules.Mixed(at + "/source", findings);
        }
    }

    protected override RouteResource WithSecrets(RouteResource route, SecretPlaces.Fields secrets) => route;

    protected override RouteResource WithInterfaces(RouteResource route, InterfaceNames names) =>
        route with { Interface = names.Of(route.Interface) };

    protected override ManualStep? Start(RouteResource route) =>
        new($"RTM_NEWROUTE {route.Destination}",
            ["ip", "route", route.Prepend is true ? "prepend" : "add", .. RoutingText.Of(route).Split(' ')]);

    protected override ManualStep? Stop(RouteResource route) =>
        new($"RTM_DELROUTE {route.Destination}", ["ip", "route", "del", .. RoutingText.Of(route).Split(' ')]);
}
