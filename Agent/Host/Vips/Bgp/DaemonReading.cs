using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>The BGP sessions that the topology selects, at one moment.</summary>
/// <param name="Trouble">Why the daemon could not be asked; null: it has answered.</param>
/// <param name="Unknown">The topology's peerings that it does not have.</param>
internal sealed record DaemonReading(Sentence? Trouble, IReadOnlyList<BgpSession> Sessions, IReadOnlyList<string> Unknown)
{
    public static DaemonReading Take(BgpRouting routing)
    {
        if (RoutingDaemon.Query(routing, daemon => daemon.Sessions(), out var trouble) is not { } all)
            return new(trouble, [], []);
        var selected = all.Where(session => routing.Peerings.Count == 0 || routing.Peerings.Any(session.IsCalled))
            .OrderByDescending(session => session.Report.IsUp()).Take(BgpRouting.MostPeerings);
        return new(null, [.. selected], [.. routing.Peerings.Where(name => !all.Exists(session => session.IsCalled(name)))]);
    }

    /// <summary>Why the node cannot announce VIPs of this family; null: it can.</summary>
    public Sentence? Lack(bool ipv6)
    {
        if (Trouble is not null || Sessions.Any(session => ipv6 ? session.Report.CarriesIpv6 : session.Report.CarriesIpv4))
            return Trouble;
        return Sessions.Count == 0 && Unknown.Count > 0 ? (Sentence)$"the routing daemon has no peering {string.Join(", ", Unknown)}"
            : $"no established BGP session carries IPv{(ipv6 ? 6 : 4)}";
    }
}
