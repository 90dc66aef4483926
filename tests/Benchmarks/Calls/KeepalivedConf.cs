using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Calls;

/// <summary>The same pair as keepalived's users would write it: what keepalived checks, and what the import reads.</summary>
internal static class KeepalivedConf
{
    /// <param name="host">1 or 2.</param>
    public static string Of(CallLoad load, int host) => $$"""
        global_defs {
          router_id n{{host}}
        }
        vrrp_instance {{CallLoad.Group}} {
          state BACKUP
          interface eth0
          virtual_router_id 51
          priority {{200 - host}}
          unicast_src_ip 10.88.0.{{host}}
          unicast_peer {
            10.88.0.{{3 - host}}
          }
          virtual_ipaddress {
            {{string.Join("\n    ", load.Vips)}}
          }
        }
        {{string.Join('\n', load.Topology().VirtualServices.Select(Service))}}

        """;

    private static string Service(VirtualService service) => $$"""
        virtual_server {{service.Address}} {{service.Port}} {
          delay_loop {{CallLoad.CheckSeconds}}
          lvs_sched {{service.Scheduler}}
          lvs_method NAT
          protocol TCP
        {{string.Join('\n', service.RealServers.Select(Server))}}
        }
        """;

    private static string Server(RealServer server) => $$"""
          real_server {{server.Address}} {{server.Port}} {
            weight {{server.Weight}}
            TCP_CHECK {
              connect_timeout 5
            }
          }
        """;
}
