using System.Net;
using System.Net.Sockets;
using static ClusterPortal.Shared.Topology.BgpRouting;

namespace ClusterPortal.Agent.Host.Bgp;

/// <summary>Writes the configuration with which BIRD or FRR announces the routed VIPs, over external BGP.</summary>
/// <param name="peers">Empty: only the lines to add to an existing configuration.</param>
internal sealed class DaemonConfig(uint localAs, uint peerAs, IReadOnlyList<IPAddress> peers, IPAddress? routerId, bool bfd)
{
    public const string Policy = "clusterportal";
    private const string Buffer = "netlink rx buffer 16777216;";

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
            filter {{Policy}}_claim { if ifname = "{{ClaimDevice}}" then preference = 250; accept; }
            protocol direct {{Policy}}_vips {
              interface "{{RouteDevice}}", "{{ClaimDevice}}";
              ipv4 { import filter {{Policy}}_claim; };
              ipv6 { import filter {{Policy}}_claim; };
            }
            # Each BGP channel needs: export filter {{Policy}};
            filter {{Policy}} {
              if proto !~ "{{Policy}}_*" then reject;
              if ifname != "{{ClaimDevice}}" then bgp_path.prepend({{localAs}});
              accept;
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

    /// <summary>Metric and origin are BIRD's, so that nodes with either daemon compare equally at the router.</summary>
    public IEnumerable<string> Frr()
    {
        yield return $"""
            route-map {Policy} permit 10
             match interface {ClaimDevice}
             set metric 0
             set origin igp
            exit
            route-map {Policy} permit 20
             match interface {RouteDevice}
             set metric 0
             set origin igp
             set as-path prepend {localAs}
            exit
            """;
        if (peers.Count > 0)
            yield return $"route-map {Policy}-in deny 10\nexit";
        yield return $"router bgp {localAs}";
        if (peers.Count > 0)
            yield return $" bgp router-id {routerId}\n no bgp ebgp-requires-policy\n no bgp default ipv4-unicast\n timers bgp 3 9";
        // Even in FRR's default mode, a router without BFD keeps a dead node's route beyond the hold time.
        if (peers.Count > 0)
            yield return " bgp graceful-restart-disable";
        foreach (var (i, peer) in peers.Index())
        {
            yield return $" neighbor {peer} remote-as {peerAs}\n neighbor {peer} description router{i + 1}";
            yield return $" neighbor {peer} timers connect 5" + (bfd ? $"\n neighbor {peer} bfd" : "");
        }

        foreach (var family in (string[])["ipv4", "ipv6"])
        {
            yield return $" address-family {family} unicast\n  redistribute connected route-map {Policy}";
            foreach (var peer in peers.Where(peer => Family(peer) == family))
                yield return $"  neighbor {peer} activate\n  neighbor {peer} route-map {Policy}-in in";
            yield return " exit-address-family";
        }

        yield return "exit";
    }

    private static string Family(IPAddress peer) => peer.AddressFamily == AddressFamily.InterNetworkV6 ? "ipv6" : "ipv4";
}
