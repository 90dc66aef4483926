using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Routed;

/// <summary>keepalived in place of the agents: unicast VRRP, with the VIP on the device that the same routing daemon announces.</summary>
internal static class RoutedKeepalived
{
    /// <summary>Three adverts of 0.62 s and the skew of priority 200 make 2 s, the agents' deadtime.</summary>
    public static void Start(RoutedCluster cluster)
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
                  priority {{300 - (50 * host)}}
                  advert_int 0.62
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
