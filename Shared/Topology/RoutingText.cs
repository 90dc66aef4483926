using System.Globalization;

namespace ClusterPortal.Shared.Topology;

/// <summary>Routes and rules in the syntax that <c>ip route</c>, <c>ip rule</c> and keepalived.conf share.</summary>
public static class RoutingText
{
    public static string Of(RouteResource route)
    {
        return Line(
            route.Type?.ToString().ToLowerInvariant(), route.Destination, Option("via", route.Via), Option("dev", route.Interface),
            route.OnLink is true ? "onlink" : null, Option("src", route.Source), Option("metric", route.Metric),
            Option("table", route.Table), Option("table", route.TableName));
    }

    public static string Of(RuleResource rule)
    {
        return Line(
            Option("from", rule.From), Option("to", rule.To), Option("fwmark", rule.Fwmark), Option("iif", rule.IncomingInterface),
            Option("oif", rule.OutgoingInterface), Option("table", rule.Table) ?? Option("table", rule.TableName ?? "main"),
            Option("priority", rule.Priority));
    }

    public static bool IsIpv6(RuleResource rule)
    {
        return (rule.From ?? rule.To)?.Contains(':', StringComparison.Ordinal) ?? rule.Ipv6 is true;
    }

    private static string? Option(string name, object? value) =>
        value is null ? null : string.Create(CultureInfo.InvariantCulture, $"{name} {value}");

    private static string Line(params string?[] words) => string.Join(' ', words.OfType<string>());
}
