namespace ClusterPortal.Shared.Contracts;

/// <summary>What a node's routing daemon last said.</summary>
/// <param name="Answers">False: the daemon is missing or silent, and a condition of the kind routing says why.</param>
/// <param name="Peerings">The BGP sessions that the topology selects.</param>
/// <param name="UnknownPeerings">The topology's peerings that this daemon does not have.</param>
/// <param name="Unannounced">The routed VIPs that the node holds, and that no established peering is known to export.</param>
public sealed record RoutingReport(
    bool Answers, IReadOnlyList<PeeringReport> Peerings, IReadOnlyList<string> UnknownPeerings, IReadOnlyList<string> Unannounced)
{
    /// <value>The routed VIPs that the node holds and exports; null: the daemon has not said.</value>
    public IReadOnlyList<string>? Announced { get; init; }

    /// <value>The routed VIPs that the daemon exports although the node does not hold them; null: none.</value>
    public IReadOnlyList<string>? Stray { get; init; }
}

/// <param name="Name">BIRD's protocol name, or FRR's neighbour.</param>
/// <param name="Neighbour">The router at the other end of the session.</param>
/// <param name="State">The BGP state in the daemon's words.</param>
public sealed record PeeringReport(string Name, string Neighbour, string State)
{
    /// <value>The session is established and carries IPv4 routes.</value>
    public bool CarriesIpv4 { get; init; }

    /// <value>The session is established and carries IPv6 routes.</value>
    public bool CarriesIpv6 { get; init; }

    /// <value>The neighbour's BGP identifier, which its sessions share; null while it is unknown.</value>
    public string? RouterId { get; init; }

    /// <value>The BFD state in the daemon's words; null: no BFD.</value>
    public string? Bfd { get; init; }

    public bool IsUp() => CarriesIpv4 || CarriesIpv6;

    public bool Carries(string address)
    {
        return address.Contains(':', StringComparison.Ordinal) ? CarriesIpv6 : CarriesIpv4;
    }
}
