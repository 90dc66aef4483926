using System.Net;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Options of routes, and rules of the routing policy.</summary>
internal static class RoutingRules
{
    public static void Options(RouteResource route, string at, Findings findings)
    {
        Table(route.Table, route.TableName, at, findings);
        findings.Range(at + "/metric", route.Metric ?? 0, 0, uint.MaxValue);
        if (route.Type is not null && (route.Via ?? route.Interface ?? route.Source) is not null)
            findings.Error(at + "/type", "route-type", $"A route with a type forwards nothing. Remove via, interface and source.");
        if (route.OnLink is true && (route.Via is null || route.Interface is null))
            findings.Error(at + "/onLink", "required", $"onLink needs via and interface.");
        var ipv6 = (route.Destination == "default" ? route.Via : route.Destination)?.Contains(':', StringComparison.Ordinal) ?? false;
        if (route.Source is not null && AddressForm.Check(route.Source, at + "/source", findings) is { } source
            && AddressForm.IsIpv6(source) != ipv6)
        {
            Mixed(at + "/source", findings);
        }
    }

    public static void Rule(RuleResource rule, string at, Findings findings)
    {
        Table(rule.Table, rule.TableName, at, findings);
        findings.Range(at + "/priority", rule.Priority, 1, int.MaxValue);
        findings.Range(at + "/fwmark", rule.Fwmark ?? 1, 1, uint.MaxValue);
        Names.Interface(rule.IncomingInterface, at + "/incomingInterface", findings);
        Names.Interface(rule.OutgoingInterface, at + "/outgoingInterface", findings);
        foreach (var (name, network) in new[] { ("from", rule.From), ("to", rule.To) })
        {
            if (network is null)
                continue;
            if (AddressForm.Parse(network.Split('/', 2)[0]) is not { } address
                || (network.Contains('/', StringComparison.Ordinal) && !IPNetwork.TryParse(network, out _)))
            {
                findings.Error($"{at}/{name}", "not-a-network", $"\"{network}\" is not an address or a network such as 10.1.0.0/16.");
            }
            else if (AddressForm.IsIpv6(address) != (rule.Ipv6 ?? RoutingText.IsIpv6(rule)))
            {
                Mixed($"{at}/{name}", findings);
            }
        }
    }

    private static void Mixed(string at, Findings findings) =>
        findings.Error(at, "wrong-family", $"A route or rule cannot mix IPv4 and IPv6 here.");

    private static void Table(long? number, string? name, string at, Findings findings)
    {
        findings.Range(at + "/table", number ?? 1, 1, uint.MaxValue);
        if (name is not null && (number is not null || !Names.WellFormed(name)))
            findings.Error(at + "/tableName", "name-form", $"Set either table, or tableName to a name from /etc/iproute2/rt_tables.");
    }
}
