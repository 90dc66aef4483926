using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Linux.Gate;

/// <param name="Home">The interface on which the VIP is set when this node owns it; null while there is none.</param>
/// <param name="Served">This node is a real server for it (DR or TUN) and needs no lease to take the directors' packets and reply.</param>
/// <param name="Inlet">
/// Set for a served VIP that is routed. Routers can deliver it on any interface, so only this device and the directors' MACs pass.
/// </param>
internal readonly record struct FilteredVip(HostLink? Home, bool Served, HostLink? Inlet);

/// <summary>A plan applied to a host: what both layers of the filter are made from.</summary>
internal sealed record GateLayout(IReadOnlyDictionary<IPAddress, FilteredVip> Vips, IReadOnlyList<PhysicalAddress> Directors)
{
    public static readonly GateLayout Empty = new(new Dictionary<IPAddress, FilteredVip>(), []);

    public IReadOnlyList<int> Ports { get; init; } = [];

    /// <summary>
    /// The eBPF layer guards no TCP port, and is on no port of a bridge or bond. A real server's copy of a VIP never expires, so nothing
    /// else would end a gap in that layer.
    /// </summary>
    public bool NeedsBothLayers => Ports.Count > 0 || Vips.Values.Any(vip => vip is { Served: true } or { Home.Port: true });

    public static GateLayout Of(GatePlan plan, HostSurvey host) => new(
        plan.Held.ToDictionary(held => held.Key, held => new FilteredVip(host.HomeOf(held.Key, held.Value),
            host.ServedOn(held.Key) is not null, held.Value == BgpRouting.RouteDevice ? host.ServedOn(held.Key) : null)),
        [.. plan.Directors.Where(director => director.GetAddressBytes().Length == GateTable.Directors.KeyLength).Distinct()]);

    /// <summary>The interfaces on which clients could reach a served VIP directly.</summary>
    public IEnumerable<string> ServedInterfaces() =>
        Vips.Values.Where(vip => vip is { Served: true, Home: not null }).Select(vip => vip.Home!.Name).Distinct(StringComparer.Ordinal);

    public IEnumerable<string> Inlets() => Vips.Values.Select(vip => vip.Inlet?.Name).OfType<string>().Distinct(StringComparer.Ordinal);

    /// <summary>Both give the same nftables rules, which name no interface but those of served VIPs.</summary>
    public bool SameRules(GateLayout other) =>
        Vips.Count == other.Vips.Count && Ports.SequenceEqual(other.Ports)
        && Vips.All(vip => other.Vips.TryGetValue(vip.Key, out var same)
            && (same.Served, same.Inlet) == (vip.Value.Served, vip.Value.Inlet))
        && Directors.ToHashSet().SetEquals(other.Directors)
        && ServedInterfaces().ToHashSet(StringComparer.Ordinal).SetEquals(other.ServedInterfaces());
}
