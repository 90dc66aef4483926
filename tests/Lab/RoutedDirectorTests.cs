using System.Net.Sockets;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Tests.Support.RoutedCluster;

namespace ClusterPortal.Lab.Tests;

/// <summary>Real IPVS with the copies of a routed VIP that FRR must not see.</summary>
[Trait("Suite", "soak")]
public sealed class RoutedDirectorTests
{
    [Theory]
    [InlineData(ForwardingMethod.Gate)]
    [InlineData(ForwardingMethod.Ipip)]
    public void Directors_that_are_real_servers_announce_and_serve(ForwardingMethod method)
    {
        using var cluster = Cluster(method);
        using NamedServer first = Serve(cluster, 1), second = Serve(cluster, 2);
        cluster.Start(topology => Balancing(topology, method, anycast: false, 1, 2));
        cluster.WaitForRoutes(1, claimed: false);
        AssertServers(cluster, 1, "web1", "web2");
        Assert.Empty(cluster.RoutesFrom(2));
    }

    [Fact]
    public void A_withdrawn_director_forwards_late_packets_of_both_families()
    {
        using var cluster = Cluster(ForwardingMethod.Gate);
        using var server = Serve(cluster, 3);
        cluster.Start(topology => Balancing(topology, ForwardingMethod.Gate, anycast: true, 3));
        cluster.WaitForRoutes(1, claimed: false);
        cluster.Run(cluster.Router, $"ip route add {Vip4} via 10.0.1.11 metric 1; ip route add {Vip6} via 2001:db8:1::11 metric 1");
        AssertServers(cluster, 1, "web3");
        using Conversation ipv4 = Open(cluster, Vip4), ipv6 = Open(cluster, Vip6);
        cluster.Order(1, "standby");
        cluster.Until(() => cluster.RoutesFrom(1).Count == 0, "the director does not withdraw");
        Assert.True(ipv4.Goes("late") && ipv6.Goes("late"));
        cluster.Order(1, "online");
        cluster.WaitForRoutes(1, claimed: false);
    }

    private static RoutedCluster Cluster(ForwardingMethod method)
    {
        var cluster = new RoutedCluster(BgpDaemon.Frr) { Bfd = null };
        AnycastFarm.ShareProcessor(cluster);
        foreach (var host in cluster.Nodes.Where(_ => method == ForwardingMethod.Gate))
            cluster.Run(host, "ip route add 10.0.0.0/22 dev eth0; ip route add 2001:db8::/46 dev eth0");
        return cluster;
    }

    private static NamedServer Serve(RoutedCluster cluster, int host)
    {
        using var there = new NamespaceThread(cluster.Network.Host(host));
        return there.Run(() => new NamedServer($"web{host}", 80));
    }

    private static Conversation Open(RoutedCluster cluster, string vip)
    {
        var socket = cluster.ClientSocket(SocketType.Stream);
        Assert.True(socket.ConnectAsync(vip, 80).Wait(TimeSpan.FromSeconds(40)), $"{vip} does not answer\n{cluster.Logs()}");
        return new Conversation(socket);
    }

    private static void AssertServers(RoutedCluster cluster, int director, params string[] names)
    {
        cluster.Until(() => cluster.Run(director, "ipvsadm -Sn").Split(" -w 1").Length > 2 * names.Length, "the table is incomplete");
        foreach (var vip in (string[])[Vip4, Vip6])
        {
            var open = Enumerable.Range(0, 32).Select(_ => Open(cluster, vip)).ToList();
            open.ForEach(connection => connection.Dispose());
            Assert.Equal(names, open.Select(connection => connection.Server).Distinct().Order());
        }
    }

    private static ClusterTopology Balancing(ClusterTopology topology, ForwardingMethod method, bool anycast, params int[] servers)
    {
        var service = Examples.Read("active-active").VirtualServices[0] with { Group = "vip", ClientCheck = null };
        Resource[] resources = [new DirectorResource { Name = "ipvs" }, .. topology.Groups[0].Resources];
        return topology with
        {
            Timing = topology.Timing with { DeadtimeMs = 8_000 },
            Nodes =
            [
                .. topology.Nodes.Take(2).Select(node => anycast ? node : node with { Roles = [NodeRole.Director, NodeRole.RealServer] }),
                topology.Nodes[2] with { Roles = [NodeRole.RealServer] },
            ],
            Groups = [topology.Groups[0] with { Resources = [.. resources.Select(r => anycast ? r with { OnEveryMember = true } : r)] }],
            VirtualServices = [Service("v4", Vip4, host => $"10.0.{host}.11"), Service("v6", Vip6, host => $"2001:db8:{host}::11")],
        };

        VirtualService Service(string name, string vip, Func<int, string> address) => service with
        {
            Name = name,
            Address = vip,
            Check = service.Check with { TimeoutMs = 2_000, FailureCount = 4 },
            RealServers = [.. servers.Select(n => new RealServer { Name = $"web{n}", Address = address(n), Forwarding = method })],
        };
    }
}
