namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>The routing daemon's settings, and the VIPs that it announces.</summary>
internal static class BgpRules
{
    /// <summary>sockaddr_un.sun_path without its NUL.</summary>
    private const int LongestSocketPath = 107;

    public static void Check(ClusterTopology topology, Findings findings)
    {
        if (topology.Routing is not { } routing)
            return;
        findings.Range("/routing/claimSeconds", routing.ClaimSeconds, 1, 3_600);
        findings.Range("/routing/peerings", routing.Peerings.Count, 0, BgpRouting.MostPeerings);
        foreach (var (i, _) in routing.Peerings.Index().Where(p => !Names.WellFormed(p.Item) && AddressForm.Parse(p.Item) is null))
            findings.Error($"/routing/peerings/{i}", "name-form", $"Give the name of a BGP session, or its neighbour's address.");
        foreach (var (i, peering) in routing.Peerings.Index().Where(p => AddressForm.Parse(p.Item) is not null))
            AddressForm.Ambiguous(peering, $"/routing/peerings/{i}", findings);
        if (routing.Socket is { } path
            && (!path.StartsWith('/') || path.Any(char.IsControl) || System.Text.Encoding.UTF8.GetByteCount(path) > LongestSocketPath))
            findings.Error("/routing/socket", "socket-form", $"Give the socket's absolute path, of at most {LongestSocketPath} bytes.");
        (string Field, bool IsSet)[] queryFields = [("peerings", routing.Peerings.Count > 0), ("socket", routing.Socket is not null)];
        foreach (var (field, _) in queryFields.Where(one => one.IsSet && routing.Daemon == BgpDaemon.Other))
            findings.Error($"/routing/{field}", "routed-field", $"With daemon: other, the agent does not ask the daemon. Remove {field}.");
    }

    public static void Check(IpResource vip, ClusterTopology topology, string at, Findings findings)
    {
        if (vip.Routed != true)
            return;
        if (topology.Routing is null)
            findings.Error(at + "/routed", "no-routing", $"A routed VIP needs a routing daemon. Set routing.daemon to bird, frr or other.");
        var hostPrefix = vip.Address.Contains(':', StringComparison.Ordinal) ? 128 : 32;
        (string Field, bool IsSet)[] lanFields =
        [
            ("interface", vip.Interface is not null), ("label", vip.Label is not null), ("broadcast", vip.Broadcast is not null),
            ("prefixLength", (vip.PrefixLength ?? hostPrefix) != hostPrefix),
            ("attach", vip.Attach is not null), ("virtualMac", vip.VirtualMac is not null), ("trackCarrier", vip.TrackCarrier == false),
        ];
        foreach (var (field, _) in lanFields.Where(one => one.IsSet))
            findings.Error($"{at}/{field}", "routed-field", $"A routed VIP is a host route on the agent's own device. Remove {field}.");
    }
}
