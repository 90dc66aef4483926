using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Routed;

/// <summary>keepalived in place of the agents: unicast VRRP, with the VIP on the device that the same routing daemon announces.</summary>
internal static class RoutedKeepalived
{
    /// <summary>The agents' timing: an advert every 0.5 s, and a deadtime of four. Priority 253 adds a skew time of 6 ms.</summary>
    /// <param name="vrrpDefaults">Three adverts instead, and the backup has VRRP's default priority of 100.</param>
    public static void Start(RoutedCluster cluster, bool vrrpDefaults)
    {
        cluster.StartRouting();
        foreach (var host in cluster.Nodes)
        {
            File.WriteAllText(cluster.Home(host) + "/keepalived.conf", $$"""
                global_defs {
                  vrrp_version 3
                }
                track_file preference {
                  file {{cluster.Home(host)}}/weight
                }
                vrrp_instance routed {
                  interface eth0
                  virtual_router_id 51
                  priority {{(vrrpDefaults ? 200 - (50 * host) : host < 3 ? 255 - host : 150)}}
                  advert_int 0.5
                  down_timer_adverts {{(vrrpDefaults ? 3 : 4)}}
                  unicast_src_ip 10.0.{{host}}.11
                  unicast_peer {
                {{string.Join('\n', cluster.Nodes.Where(other => other != host).Select(other => $"10.0.{other}.11"))}}
                  }
                  track_file {
                    preference weight 1
                  }
                  virtual_ipaddress {
                    {{RoutedCluster.Vip4}} dev {{BgpRouting.RouteDevice}}
                  }
                }
                """);
            cluster.Run(host, $"cd {cluster.Home(host)}; ip link add {BgpRouting.RouteDevice} up type bridge; echo 0 >weight; "
                + "keepalived --no-syslog --vrrp -f $PWD/keepalived.conf --pid $PWD/main.pid --vrrp_pid $PWD/vrrp.pid >/dev/null 2>&1");
        }
    }

    public static void Signal(RoutedCluster cluster, string signal) =>
        cluster.Run(1, $"cd {cluster.Home(1)}; kill -{signal} $(cat vrrp.pid main.pid)");

    public static void Move(RoutedCluster cluster) => File.WriteAllText(cluster.Home(1) + "/weight", "-150\n");
}
