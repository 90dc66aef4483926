using System.Net;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>The largest number of groups, where the switch drops what is longer than 1,280 bytes and the hosts believe in 1,500.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class NarrowPathTests
{
    [RootFact]
    public void Heartbeats_get_through_over_IPv4() => FailOver(host => $"10.88.1.{host}");

    [RootFact]
    public void Heartbeats_get_through_over_IPv6() => FailOver(host => $"fd88::{host}");

    private static void FailOver(Func<int, string> address)
    {
        using var cluster = new AgentCluster(3) { Observed = IPAddress.Parse(Vip(TopologyRules.MaxGroups - 1)) };
        foreach (var host in cluster.Network.Hosts)
        {
            Tool.Ip(cluster.Network.Switch, $"link set n{host}e1 mtu 1280");
            cluster.Run(host, $"ip addr add fd88::{host}/64 dev eth1 nodad");
        }

        cluster.StartAll(Topology(address));
        WaitForAllOn(1);
        cluster.Kill(1);
        WaitForAllOn(2);
        Assert.Empty(cluster.Events(2, "lease-lost"));

        void WaitForAllOn(int host)
        {
            cluster.WaitForOwner(host);
            cluster.Until(() => cluster.Run(host, "ip -o addr").AsSpan().Count(" inet 10.89.") == TopologyRules.MaxGroups,
                $"host {host} does not hold every address");
        }
    }

    private static string Vip(int group) => $"10.89.{group / 200}.{(group % 200) + 1}";

    private static ClusterTopology Topology(Func<int, string> address) => new()
    {
        Name = "lab",
        Nodes = [.. Enumerable.Range(1, 3).Select(host => new Node
        {
            Name = AgentCluster.NameOf(host),
            Roles = [host <= 2 ? NodeRole.Director : NodeRole.Member],
            Addresses = [new NodeAddress("direct", address(host))],
        })],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups = [.. Enumerable.Range(0, TopologyRules.MaxGroups).Select(i => new Group
        {
            Name = $"customer-{i}".PadRight(64, 'x'),
            Preferences = [new NodePreference("a", 1_000)],
            Resources = [new IpResource { Name = $"ip{i}", Address = Vip(i), Interface = "eth0", PrefixLength = 32 }],
        })],
    };
}
