using System.Net;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Two directors and a voter with any VIPs, at default timing and with heartbeats on eth1. On eth0 each host also has fd88::i/64 and a
/// route to 10.78.0.0/16. The client keeps what it has learned about its neighbours as a router does, so only an announcement moves it.
/// </summary>
public sealed class VipCluster : AgentCluster
{
    public const int Client = 4;

    public VipCluster()
        : base(hosts: 3)
    {
        for (var host = 1; host <= Client; host++)
            Run(host, $"ip address add fd88::{host}/64 dev eth0 nodad; ip route add 10.78.0.0/16 dev eth0");
        Run(Client, "for family in ipv4 ipv6; do echo 240 >/proc/sys/net/$family/neigh/eth0/delay_first_probe_time; done");
    }

    /// <summary>The address with this number, from 0, of a large set that is routed to eth0.</summary>
    public static IPAddress Numbered(int number, bool ipv6) =>
        IPAddress.Parse(ipv6 ? $"fd88::1:{number + 1:x}" : $"10.78.{number / 250}.{(number % 250) + 1}");

    public void Start(IReadOnlyList<Group> groups, Func<ClusterTopology, ClusterTopology>? change = null, string[]? wrapper = null)
    {
        var topology = new ClusterTopology
        {
            Name = "lab",
            Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 2_000, DeadtimeMs = 3_000, InitdeadMs = 30_000 },
            Failback = new Failback { Mode = FailbackMode.On },
            Nodes = [.. Network.Hosts.Select(NodeOf)],
            Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
            Groups = groups,
        };
        Wrapper = _ => wrapper ?? [];
        StartAll(change?.Invoke(topology) ?? topology);
    }

    /// <summary>The nodes have agreed on the declared quorum rule, and this host has it on disk.</summary>
    public bool HasAgreedOnQuorum(int host) => StateDirectory.Open(StateOf(host)).ReadCore()?.Votes?.Since > 0;
}
