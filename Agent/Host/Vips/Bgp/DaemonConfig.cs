using System.Net;
using System.Net.Sockets;
using static ClusterPortal.Shared.Topology.BgpRouting;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>Writes the configuration with which BIRD or FRR announces the routed VIPs, over external BGP.</summary>
/// <param name="peers">Empty: only the lines to add to an existing configuration.</param>
internal sealed class DaemonConfig(uint localAs, uint peerAs, IReadOnlyList<IPAddress> peers, IPAddress? routerId, bool bfd)
{
    public const string Policy = "clusterportal";
    private const string Buffer = "netlink rx buffer 16777216;";

    private static readonly string[] Families = ["ipv4", "ipv6"];

    public IEnumerable<string> Bird()
    {
        if (peers.Count > 0)
            yield return $"router id {routerId};\nlog syslog all;\nprotocol device {{}}";
        yield return "# With the default netlink buffer, BIRD misses changes of more than about 50 VIPs. " + (peers.Count > 0
            ? $"Delete the next line if your BIRD rejects it.\nprotocol kernel {{ {Buffer} ipv4 {{ import none; export none; }}; }}"
            : $"Add to a kernel protocol: {Buffer}");
        if (peers.Count > 0 && bfd)
            yield return """protocol bfd { interface "*" { interval 300 ms; multiplier 3; }; }""";
        yield return $$"""
            # BIRD exports only the best route to an address, so these outrank those of any other protocol that sees the devices.
            filter {{Policy}}_claim {
              preference = 65535;
              if ifname != "{{ClaimDevice}}" then { preference = 65534; bgp_path.prepend({{localAs}}); }
              accept;
            }
            protocol direct {{Policy}}_vips {
              interface "{{RouteDevice}}", "{{ClaimDevice}}";
              ipv4 { import filter {{Policy}}_claim; };
              ipv6 { import filter {{Policy}}_claim; };
            }
            # A BGP channel that exports nothing else needs: export filter {{Policy}};
            # Otherwise keep your export filter, and begin it with the first statement of this one.
            filter {{Policy}} {
              if proto ~ "{{Policy}}_*" then accept;
              reject;
            }
            """;
        yield return string.Join('\n', TestRoutes.BirdConfig());
        foreach (var (i, peer) in peers.Index())
        {
            yield return $$"""
                protocol bgp router{{i + 1}} {
                  local as {{localAs}};
                  neighbor {{peer}} as {{peerAs}};
                  bfd {{(bfd ? "on" : "off")}};
                  hold time 9;
                  graceful restart off;
                  connect delay time 1;
                  connect retry time 5;
                  error wait time 1, 10;
                  {{Family(peer)}} { import none; export filter {{Policy}}; };
                }
                """;
        }
    }

    /// <param name="forwards">Whether the host forwards "ipv4" or "ipv6" now. Null: the file is for another host.</param>
    public IEnumerable<string> FrrFile(Func<string, bool>? forwards)
    {
        yield return forwards is null
            ? "! A reload of this file turns IP forwarding on. To keep the node's own setting, run routing-config on that node."
            : "! Forwarding as this host has it now. FRR sets it at each start and reload; without these, a reload turns it on.\n"
                + $"{(forwards("ipv4") ? "" : "no ")}ip forwarding\n{(forwards("ipv6") ? "" : "no ")}ipv6 forwarding";
        yield return VipEntries(Policy);
        yield return $"route-map {Policy}-in deny 10\nexit\nrouter bgp {localAs}";
        yield return $" bgp router-id {routerId}\n no bgp ebgp-requires-policy\n no bgp default ipv4-unicast\n timers bgp 3 9";
        // Even in FRR's default mode, a router without BFD keeps a dead node's route beyond the hold time.
        yield return " bgp graceful-restart-disable";
        foreach (var (i, peer) in peers.Index())
        {
            yield return $" neighbor {peer} remote-as {peerAs}\n neighbor {peer} description router{i + 1}";
            yield return $" neighbor {peer} timers connect 5" + (bfd ? $"\n neighbor {peer} bfd" : "");
        }

        foreach (var family in Families)
        {
            yield return $" address-family {family} unicast\n  redistribute connected route-map {Policy}";
            foreach (var peer in peers.Where(peer => Family(peer) == family))
                yield return $"  neighbor {peer} activate\n  neighbor {peer} route-map {Policy}-in in";
            yield return " exit-address-family";
        }

        yield return "exit";
    }

    /// <summary>
    /// A family has only one redistribution of connected routes. If the user has it, a new route map takes the VIPs and leaves all other
    /// routes to the user's rule. No route map or prefix list of the user's is edited, because others may use it too.
    /// </summary>
    public IEnumerable<string> FrrAdditions(FrrConfiguration existing)
    {
        var families = Families.Select(family => (Name: family, Own: existing.Connected(family)))
            .Select(f => (f.Name, f.Own, Map: f.Own is null or { Map: Policy } ? Policy : $"{Policy}-{f.Name}")).ToList();
        foreach (var (_, own, map) in families.DistinctBy(family => family.Map, StringComparer.Ordinal))
        {
            yield return VipEntries(map);
            if (own is { Map: null })
                yield return $"route-map {map} permit 30\nexit";
            else if (own is not null && own.Map != map && existing.HasMap(own.Map)) // a missing map denies, but a call of it permits
                yield return $"route-map {map} permit 30\n call {own.Map}\nexit";
        }

        yield return $"router bgp {localAs}";
        foreach (var (name, own, map) in families)
        {
            yield return $" address-family {name} unicast";
            yield return $"  redistribute connected {(own?.Metric is { } metric ? $"metric {metric} " : "")}route-map {map}";
            yield return " exit-address-family";
        }

        yield return "exit";
    }

    /// <summary>Metric and origin are BIRD's, so that nodes with either daemon compare equally at the router.</summary>
    private string VipEntries(string map) => $"""
        route-map {map} permit 10
         match interface {ClaimDevice}
         set metric 0
         set origin igp
        exit
        route-map {map} permit 20
         match interface {RouteDevice}
         set metric 0
         set origin igp
         set as-path prepend {localAs}
        exit
        """;

    private static string Family(IPAddress peer) => peer.AddressFamily == AddressFamily.InterNetworkV6 ? "ipv6" : "ipv4";
}
