using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Vips;

/// <summary>examples/virtual-mac.yaml, for a client that never updates its ARP entry.</summary>
[Trait("Suite", "extended")]
public sealed class VirtualMacTests
{
    private const string Mac = "00:00:5e:00:01:33";
    private const string OtherMac = "00:00:5e:00:01:34";

    [RootFact]
    public void The_switch_follows_the_owner_and_no_other_node_draws_the_traffic()
    {
        using var cluster = new AgentCluster(hosts: 3);
        cluster.Run(2, "echo 1 | tee /proc/sys/net/ipv6/conf/*/forwarding /proc/sys/net/ipv4/conf/*/rp_filter");
        cluster.Run(2, "ip link add vrrp.51 type bridge");
        cluster.StartAll(Examples.Read("virtual-mac"));
        cluster.WaitForStatus(2, "the device vrrp.51 exists with another MAC address or parent");
        cluster.Until(() => Pings(cluster, 4) && Port(cluster) == "n1e0", "the VIP does not answer");
        cluster.Run(4, "ip neigh flush all; ping -c1 -W9 10.88.0.50");
        Assert.Contains(Mac, cluster.Run(4, "ip neigh show 10.88.0.50"), StringComparison.Ordinal);
        cluster.Run(4, $"ip neigh replace 10.88.0.50 dev eth0 lladdr {Mac} nud permanent");

        cluster.Run(2, "ip link del vrrp.51");
        cluster.Until(() => cluster.Report(2).Conditions is [], "the standby does not create its device");
        cluster.Network.Unplug(2, 0);
        cluster.Network.Plug(2, 0);
        cluster.Run(4, "ping -c1 -W9 10.88.0.2");
        cluster.Until(() => Pings(cluster, 2), "the standby cannot reach the VIP");
        Assert.Equal("0", cluster.Run(2, "cat /sys/class/net/vrrp.51/statistics/tx_packets").Trim());

        Tool.Signal(cluster[1], "STOP");
        cluster.Until(() => Port(cluster) == "n2e0" && Pings(cluster, 4), "the client does not follow the failover");
        var sent = cluster.Run(1, "cat /sys/class/net/vrrp.51/statistics/tx_packets");
        cluster.Until(() => Pings(cluster, 3) && !cluster.Run(1, "ip address").Contains("10.88.0.50", StringComparison.Ordinal),
            "the hung agent's VIP stays");
        Assert.Equal(sent, cluster.Run(1, "cat /sys/class/net/vrrp.51/statistics/tx_packets"));
    }

    [RootFact]
    public void A_deferred_edit_of_the_address_is_not_pending()
    {
        using var cluster = new AgentCluster(hosts: 3);
        var topology = Examples.Read("virtual-mac");
        var edited = (IpResource)topology.Groups[0].Resources[0] with { VirtualMac = new() { Address = OtherMac, Device = "vrrp.51" } };
        cluster.StartAll(topology);
        cluster.Until(() => Pings(cluster, 4) && Port(cluster) == "n1e0", "the VIP does not answer");

        Give(isUnmanaged: true);
        cluster.Until(() => cluster.Report(1) is { Groups: [{ DeferredEdit: not null }], Conditions: [] }, "the edit does not just wait");
        Give(isUnmanaged: false);
        cluster.Until(() => cluster.Run(1, "ip link").Contains(OtherMac, StringComparison.Ordinal), "the edit is not applied");

        void Give(bool isUnmanaged)
        {
            cluster.Kill(3);
            cluster.Store(3, topology with { Groups = [topology.Groups[0] with { Resources = [edited], Unmanaged = isUnmanaged }] });
            cluster.Start(3); // it passes the revision on
        }
    }

    private static bool Pings(AgentCluster cluster, int host) =>
        cluster.Run(host, "ping -c1 -W0.3 10.88.0.50 || true").Contains(" 1 received", StringComparison.Ordinal);

    private static string Port(AgentCluster cluster) =>
        Tool.InNamespace(cluster.Network.Switch, $"bridge fdb show br br0 | grep {Mac} | cut -d' ' -f3").Trim();
}
