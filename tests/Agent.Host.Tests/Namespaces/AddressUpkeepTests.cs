using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>The owner keeps its VIPs reachable, and out of its own connections, through ordinary changes of the host.</summary>
[Trait("Suite", "extended")]
public sealed class AddressUpkeepTests(ITestOutputHelper output)
{
    private static readonly IpResource[] Vips =
    [
        new() { Name = "four", Address = "10.88.0.50", PrefixLength = 24, Interface = "eth0" },
        new() { Name = "second", Address = "10.88.0.51", PrefixLength = 24, Interface = "eth0" },
        new() { Name = "narrow", Address = "10.88.0.20", PrefixLength = 27, Interface = "eth0" },
        new() { Name = "outside", Address = "10.78.0.1", Interface = "eth0" },
        new() { Name = "six", Address = "fd88::5", PrefixLength = 64, Interface = "eth0" },
    ];

    [RootFact]
    public void Clients_find_the_owner_after_a_new_MAC_and_after_missed_announcements() => Check((cluster, client) =>
    {
        // The port drops everything until the burst is over, as one does that spanning tree has not yet opened.
        Tool.InNamespace(cluster.Network.Switch, "nft 'add table bridge slow; "
            + "add chain bridge slow in { type filter hook prerouting priority 0; }; "
            + "add rule bridge slow in iifname n2e0 arp saddr ip 10.88.0.50 arp operation reply counter; "
            + "add rule bridge slow in iifname n2e0 drop'");
        cluster.Order(1, new ControlRequest("standby"));
        Wait.Until(() => Dropped() >= Vips[0].ArpBurst, () => "the new owner sends no burst of announcements");
        Tool.InNamespace(cluster.Network.Switch, "nft delete table bridge slow");
        client.WaitFor(2);

        var announced = cluster.Events(2, EventKind.ArpSent).Count;
        cluster.Run(2, "ip link set eth0 address 02:88:09:00:00:02");
        Wait.Until(() => cluster.Events(2, EventKind.ArpSent).Count >= announced + Vips.Length, () => "the new MAC is not announced");
        client.WaitFor(2);
        Assert.All(Vips, vip =>
            Assert.Contains("02:88:09:00:00:02", cluster.Run(VipCluster.Client, $"ip neighbour show {vip.Address}"),
                StringComparison.Ordinal));

        int Dropped() => int.Parse(Tool.InNamespace(cluster.Network.Switch, "nft list table bridge slow")
            .Split("packets ")[1].Split(' ')[0], null);
    });

    [RootFact]
    public void Deleted_VIPs_are_restored_and_one_that_cannot_be_moves() => Check((cluster, client) =>
    {
        cluster.Run(1, "ip address del 10.88.0.50/24 dev eth0; ip address del fd88::5/64 dev eth0");
        WaitForRestored(2);
        cluster.Run(1, "ip address flush dev eth0 scope global; "
            + "ip address add 10.88.0.1/24 dev eth0; ip address add fd88::1/64 dev eth0 nodad");
        WaitForRestored(2 + Vips.Length);
        Assert.Empty(cluster.Events(1, EventKind.GroupStopped));

        cluster.Run(1, "echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6");
        client.WaitFor(2);

        void WaitForRestored(int count)
        {
            Wait.Until(() => cluster.Events(1, EventKind.AddressRestored).Count >= count, () => "no event reports the restored VIPs");
            client.WaitFor(1);
        }
    });

    [RootFact]
    public void The_hosts_own_connections_do_not_come_from_a_VIP() => Check((cluster, client) =>
    {
        WaitForSource("fd88::4", "fd88::1");
        WaitForSource("10.88.0.4", "10.88.0.1");
        foreach (var promote in (int[])[0, 1])
        {
            cluster.Run(1, $"echo {promote} >/proc/sys/net/ipv4/conf/eth0/promote_secondaries; ip address del 10.88.0.1/24 dev eth0");
            WaitForSource("10.88.0.4", "10.88.0.20");
            Wait.Until(() => cluster.Run(1, "ip -o address show to 10.88.0.50/31").Split('\n').Length == 3, () => "VIPs are missing");
            cluster.Run(1, "ip route replace 10.99.0.0/24 dev eth0 proto static; ip route replace 10.98.0.0/24 dev eth0 src 10.88.0.50");
            cluster.Run(1, "ip address add 10.88.0.1/24 dev eth0");
            WaitForSource("10.88.0.4", "10.88.0.1");
            WaitForSource("10.88.0.200", "10.88.0.1");
            WaitForSource("10.99.0.1", "10.88.0.1");
            WaitForSource("10.98.0.1", "10.88.0.50"); // an administrator's route that names the VIP has survived
            client.WaitFor(1);
        }

        // Without an address of its own there the host needs the VIP to reach that network, whatever it has on other interfaces.
        cluster.Run(1, "ip address add fd89::1/64 dev eth1 nodad; ip address del fd88::1/64 dev eth0");
        WaitForSource("fd88::4", "fd88::5");
        cluster.Run(1, "ip address add fd88::1/64 dev eth0 nodad valid_lft 9000 preferred_lft 9000"); // as autoconfiguration would
        WaitForSource("fd88::4", "fd88::1");

        Assert.All(Vips, vip => Assert.Equal(vip.Address, SourceSeenByClient(cluster, IPAddress.Parse(vip.Address))));
        cluster.Order(1, new ControlRequest("standby"));
        client.WaitFor(2);
        Assert.Equal("10.88.0.1/24", cluster.Run(1, "ip -4 -brief address show dev eth0")
            .Split(' ', 3, StringSplitOptions.RemoveEmptyEntries)[2].Trim());
        Assert.Matches(@"expires \d{4}sec", cluster.Run(1, "ip -6 route show fd88::/64"));

        void WaitForSource(string destination, string source) => Wait.Until(
            () => cluster.Run(1, $"ip route get {destination} || true").Contains($"src {source} ", StringComparison.Ordinal),
            () => $"the source is not {source}: {cluster.Run(1, $"ip route get {destination}; ip address show dev eth0")}");
    });

    [RootFact]
    public void A_second_card_on_the_same_switch_is_no_duplicate_but_another_host_is() => Check((cluster, _) =>
    {
        Tool.InNamespace(cluster.Network.Switch,
            $"ip link add n1e2 type veth peer name eth2 netns {cluster.Network.Host(1)}; ip link set n1e2 master br0 up");
        // The probe's sender address is 0.0.0.0, which every interface with an address answers.
        cluster.Run(1, "ip address add 10.88.2.1/24 dev eth2; ip link set eth2 up");
        cluster.Run(3, "ip address add 10.88.0.51/32 dev eth0");
        Wait.Until(() => cluster.Report(1).Warnings.Any(IsDuplicate), () => "the other host is not reported");
        Assert.Equal("duplicate-address 10.88.0.51: 02:88:00:00:00:03", Assert.Single(cluster.Report(1).Warnings, IsDuplicate));

        static bool IsDuplicate(string warning) => warning.StartsWith(NodeWarning.DuplicateAddress, StringComparison.Ordinal);
    });

    [RootFact]
    public void A_standby_reports_a_VIP_that_it_did_not_add() => Check((cluster, _) =>
    {
        cluster.Run(2, "ip address add 10.88.0.51/32 dev lo; ip address add 10.88.0.51/32 dev eth0");
        Wait.Until(() => Foreign(2).Count > 0, () => "the address is not reported");
        Assert.Equal(["foreign-address eth0: 10.88.0.51"], Foreign(2));
        Assert.Empty(Foreign(1));
        cluster.Run(2, "ip address del 10.88.0.51/32 dev eth0");
        Wait.Until(() => Foreign(2).Count == 0, () => "the warning outlasts the address");

        List<string> Foreign(int host) =>
            [.. cluster.Report(host).Warnings.Where(w => w.StartsWith(NodeWarning.ForeignAddress, StringComparison.Ordinal))];
    });

    /// <summary>A service that is bound to the VIP still sends from it.</summary>
    private static string SourceSeenByClient(VipCluster cluster, IPAddress vip)
    {
        using var there = new NamespaceThread(cluster.Network.Host(VipCluster.Client));
        using var here = new NamespaceThread(cluster.Network.Host(1));
        var to = new IPEndPoint(IPAddress.Parse(vip.AddressFamily == AddressFamily.InterNetwork ? "10.88.0.4" : "fd88::4"), 7001);
        using var receiver = there.Run(() => new UdpClient(to) { Client = { ReceiveTimeout = 60_000 } });
        using var sender = here.Run(() => new UdpClient(new IPEndPoint(vip, 0)));
        sender.Send([1], to);
        IPEndPoint? from = null;
        receiver.Receive(ref from);
        return from.Address.ToString();
    }

    private void Check(Action<VipCluster, VipClient> scenario)
    {
        using var cluster = new VipCluster();
        using var client = new VipClient(cluster.Network, [.. Vips.Select(vip => IPAddress.Parse(vip.Address))],
            TimeSpan.FromMilliseconds(20));
        cluster.Start([new Group { Name = "web", Preferences = [new NodePreference("a", 100)], Resources = Vips }]);
        try
        {
            client.WaitFor(1);
            scenario(cluster, client);
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            throw;
        }
    }
}
