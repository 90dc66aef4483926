namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>What routes and rules of the routing policy have in common.</summary>
internal static class RoutingRules
{
    public static void Mixed(string at, Findings findings) =>
        findings.Error(at, "wrong-family", $"A route or rule cannot mix IPv4 and IPv6 here.");

    public static void Table(long? number, string? name, string at, Findings findings)
    {
        findings.Range(at + "/table", number ?? 1, 1, uint.MaxValue);
        if (name is not null && (number is not null || !Names.WellFormed(name)))
            findings.Error(at + "/tableName", "name-form", $"Set either table, or tableName to a name from /etc/iproute2/rt_tables.");
    }
}
