using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>A way in which users get a cluster.</summary>
/// <param name="Form">Starts the agents, and returns their topology.</param>
internal sealed record TruthSite(string Name, int Nodes, Func<TruthCluster, ClusterTopology> Form)
{
    /// <summary>examples/haproxy-pair.yaml of 0.4.0.</summary>
    private const string StoredPair = """
        name: haproxy-pair
        quorum: { policy: witness, witness: witness }
        paths:
          - { name: lan, kind: unicast }
          - { name: backup, kind: unicast }
        nodes:
          - name: lb1
            roles: [director]
            priority: 110
            addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
          - name: lb2
            roles: [director]
            addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }]
          - name: witness
            addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }]
        groups:
          - name: proxy
            resources:
              - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
            clientCheck: { type: negotiate, service: http, port: 80, request: /, statuses: 200-499 }
            conditions:
              - { kind: http, name: haproxy, request: /health, statuses: 200-499, fall: 2, nodes: [lb1, lb2] }
        """;

    public static IReadOnlyList<TruthSite> All { get; } =
    [
        new("floating-ip", 3, c => InitFile(c, Examples.Text("floating-ip"))) { KnowsPort = false },
        new("haproxy-pair", 3, c => InitFile(c, Examples.Text("haproxy-pair"))) { HasSecondPath = true },
        new("stored-pair", 3, c => InitFile(c, StoredPair)) { HasSecondPath = true },
        new("init-ipv4", 2, c => Init(c, $"--vip {c.Vip}/24 --check http://127.0.0.1/health")),
        new("init-ipv6", 2, c => Init(c, $"--vip {c.Vip}/64 --check 'http://[::1]/health'")) { IsIPv6 = true },
        new("import-web", 2, c => Import(c, "http://127.0.0.1/health")) { Preempts = true },
        new("import-stats", 2, c => Import(c, "http://127.0.0.1:8404/health")) { Preempts = true, KnowsPort = false },
    ];

    public bool IsIPv6 { get; init; }

    public bool HasSecondPath { get; init; }

    public bool Preempts { get; init; }

    /// <value>The user has named port 80 somewhere.</value>
    public bool KnowsPort { get; init; } = true;

    public static ClusterTopology Read(string yaml) => CanonicalJson.Read(Yaml.ToJson(yaml));

    private static ClusterTopology InitFile(TruthCluster cluster, string yaml)
    {
        File.WriteAllText(cluster.PathOf("cluster.yaml"), yaml);
        return InitAndJoin(cluster, $"-f {cluster.PathOf("cluster.yaml")}");
    }

    private static ClusterTopology Init(TruthCluster cluster, string flags) =>
        InitAndJoin(cluster, $"--node lb1 --peer lb2={cluster.AddressOf(2)} {flags}");

    private static ClusterTopology InitAndJoin(TruthCluster cluster, string flags)
    {
        cluster.Command(1, $"init {flags}");
        cluster.Start(1);
        Wait.Until(() => cluster.Ask(1, "status").Contains("DOWN", StringComparison.Ordinal), cluster.Logs, pauseMs: 200);
        for (var host = 2; host <= cluster.Site.Nodes; host++)
        {
            cluster.Command(host, $"join < {cluster.StateOf(1)}/standalone/join-secret");
            cluster.Start(host);
        }

        return Read(cluster.Command(1, "export"));
    }

    /// <summary>A keepalived.conf like the pair of docs/guides/pair.md, without nopreempt.</summary>
    private static ClusterTopology Import(TruthCluster cluster, string url)
    {
        File.WriteAllText(cluster.PathOf("keepalived.conf"), $$"""
            global_defs {
                enable_script_security
                script_user root
            }
            vrrp_script check {
                script "/usr/bin/curl -fs {{url}}"
                fall 2
            }
            vrrp_instance vip {
                interface eth0
                virtual_router_id 51
                priority 110
                unicast_peer { 192.0.2.12 }
                virtual_ipaddress { 192.0.2.100/24 }
                track_script { check }
            }
            """);
        return Init(cluster, $"--import {cluster.PathOf("keepalived.conf")}");
    }
}
