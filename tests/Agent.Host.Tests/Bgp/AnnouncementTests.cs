using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Tests.Support.RoutedCluster;

namespace ClusterPortal.Agent.Host.Tests.Bgp;

/// <summary>Daemons whose sessions are up, but which announce too little or too much. A client behind the router is the judge.</summary>
public sealed class AnnouncementTests
{
    private const string Bgp = "router bgp 65001";
    private const string Ipv4 = "address-family ipv4 unicast";

    [RootFact]
    [Trait("Suite", "extended")]
    public void With_BIRD_an_unannounced_VIP_goes_to_a_node_that_would_export_it() => Yields(BgpDaemon.Bird);

    [RootFact]
    [Trait("Suite", "soak")]
    public void With_FRR_an_unannounced_VIP_goes_to_a_node_that_would_export_it() => Yields(BgpDaemon.Frr);

    [RootFact]
    [Trait("Suite", "soak")]
    public void With_BIRD_a_static_route_on_another_node_is_critical() => NamesStrayRoute(BgpDaemon.Bird);

    [RootFact]
    [Trait("Suite", "soak")]
    public void With_FRR_a_static_route_on_another_node_is_critical() => NamesStrayRoute(BgpDaemon.Frr);

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_fault_that_no_test_shows_ends_a_pin_and_moves_the_VIP_on()
    {
        using var cluster = new RoutedCluster(BgpDaemon.Bird);
        cluster.Start();
        cluster.WaitForService(1);
        cluster.Reconfigure(2, "/ipv6/s/export filter clusterportal/export where false/");
        cluster.Reconfigure(3, "1s/^/filter own { if source = RTS_DEVICE then accept; reject; } /; "
            + "s/export filter clusterportal/export filter own/");
        cluster.Order(1, new ControlRequest("move", Group: "vip", Target: "node2"));
        cluster.WaitForStatus(2, $"the routing daemon does not export {Vip6}");
        cluster.WaitForService(1);
        cluster.Order(2, new ControlRequest("cleanup", Group: "vip"));
        WaitForTest(cluster, 2, passes: true);
        cluster.Order(1, "standby");
        cluster.WaitForService(3);
        Assert.Empty(cluster.Events(3, EventKind.ConditionFailed));
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_users_filter_that_rejects_only_the_test_route_refuses_no_move()
    {
        using var cluster = new RoutedCluster(BgpDaemon.Bird);
        cluster.Start();
        cluster.WaitForService(1);
        cluster.Reconfigure(2, $"1s/^/filter own {{ if source = RTS_DEVICE then accept; if net.ip = {Vip4} then reject; accept; }} /; "
            + "/ipv4/s/export filter clusterportal/export filter own/");
        cluster.Until(() => cluster.Report(2).Conditions.Any(c => c.Name == ConditionReport.StandbyTest), "the test passes");
        cluster.Order(1, new ControlRequest("move", Group: "vip", Target: "node2"));
        cluster.WaitForService(2);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_hung_zebra_is_named_on_a_standby_and_on_the_former_owner()
    {
        using var cluster = new RoutedCluster(BgpDaemon.Frr);
        cluster.Start();
        cluster.WaitForService(1);
        cluster.AtDaemon(1, "kill -STOP $(cat zebra.pid)");
        cluster.AtDaemon(2, "kill -STOP $(cat zebra.pid)");
        cluster.WaitForStatus(2, "zebra.vty within");
        cluster.WaitForService(1);
        cluster.Order(1, "standby");
        cluster.WaitForOwner(3);
        cluster.WaitForStatus(1, $"node1 announces {Vip4}");
        cluster.AtDaemon(1, "kill -CONT $(cat zebra.pid)");
        cluster.Until(() => cluster.Report(1).Routing!.Stray is null && cluster.Serves(3), "the stray route stays");
        Assert.Empty(cluster.Events(2, EventKind.GroupStarted));
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_standby_finds_faults_in_the_policy_of_FRR()
    {
        using var cluster = new RoutedCluster(BgpDaemon.Frr);
        cluster.Start();
        cluster.WaitForService(1);
        cluster.Reconfigure(2, "", "ip prefix-list vips permit 192.0.2.0/24 ge 25", "ip prefix-list short permit 192.0.2.0/24 le 31",
            "route-map block deny 5", "match ip address prefix-list vips", "route-map block permit 9");
        string[][] faults =
        [
            [Bgp, Ipv4, "neighbor 10.0.2.1 route-map block out"], [Bgp, Ipv4, "neighbor 10.0.2.1 route-map typo out"],
            [Bgp, Ipv4, "neighbor 10.0.2.1 prefix-list short out"], [Bgp, "bgp ebgp-requires-policy"],
            ["route-map clusterportal permit 20", "call block"],
        ];
        foreach (var fault in faults)
        {
            cluster.Reconfigure(2, "", fault);
            WaitForTest(cluster, 2, passes: false);
            cluster.Reconfigure(2, "", [.. fault[..^1], "no " + fault[^1]]);
            WaitForTest(cluster, 2, passes: true);
        }

        cluster.Reconfigure(3, "", "ip prefix-list vips permit 192.0.2.0/24 le 32", "route-map pass deny 5", "match tag 7",
            "route-map pass permit 9", "match ip address prefix-list vips", "call undefined",
            Bgp, Ipv4, "neighbor 10.0.3.1 route-map pass out");
        cluster.Reconfigure(2, "", Bgp, "address-family ipv6 unicast", "no redistribute connected");
        WaitForTest(cluster, 2, passes: false);
        cluster.Kill(1);
        cluster.WaitForService(3);
        Assert.Empty(cluster.Events(3, EventKind.ConditionFailed));
    }

    private static void Yields(BgpDaemon daemon)
    {
        using var cluster = new RoutedCluster(daemon);
        cluster.Start();
        cluster.WaitForService(1);
        Reject(cluster, 2);
        cluster.WaitForStatus(2, $"cannot reach node2: the routing daemon's policy does not export {Vip4}");
        Assert.All(["node2v4", "node2v6", "node3v4", "node3v6"],
            session => Assert.Matches("Import updates: +0 ", cluster.AskRouter("show protocols all " + session)));
        Reject(cluster, 1);
        cluster.WaitForService(3);

        Reject(cluster, 3);
        cluster.WaitForStatus(3, "node3: the routing daemon's policy");
        Assert.Empty(cluster.Events(2, EventKind.GroupStarted));
        Assert.Empty(cluster.Events(3, EventKind.GroupStopping));
        cluster.Reconfigure(1, "s/if net = [^;]*;//", "no route-map clusterportal deny 5");
        cluster.WaitForService(1);
    }

    private static void NamesStrayRoute(BgpDaemon daemon)
    {
        using var cluster = new RoutedCluster(daemon);
        cluster.Start(topology => topology with
        {
            Groups = [topology.Groups[0] with { Preferences = [new("node1", 2), new("node2", 1)], PreferredOnly = true }],
        });
        cluster.WaitForService(1);

        // A route that a node has learned and passes back draws no traffic.
        cluster.Run(cluster.Router, $"sed -i '/node2v4/s/export none/export filter {{ bgp_path = +empty+; accept; }}/' "
            + cluster.Home(cluster.Router) + "/conf");
        cluster.AskRouter("configure");
        cluster.Reconfigure(2, "s/import none; export filter clusterportal/import all; export all/", "route-map clusterportal-in permit 5");
        cluster.Reconfigure(3, $"s/export filter clusterportal/export all/; $a protocol static {{ ipv4; route {Vip4}/32 blackhole; }}",
            Bgp, "no bgp network import-check", Ipv4, $"network {Vip4}/32");
        cluster.Until(() => cluster.NextHops() is [3] && !cluster.Serves(1), "the static route draws no traffic");
        cluster.WaitForStatus(3, $"node3 announces {Vip4} without holding it");
        cluster.Reconfigure(3, "/protocol static/d", Bgp, Ipv4, $"no network {Vip4}/32");
        cluster.Until(() => cluster.Report(3).Routing is null && cluster.Serves(1), "the problem stays");
        Assert.Null(cluster.Report(2).Routing!.Stray);
    }

    private static void WaitForTest(RoutedCluster cluster, int host, bool passes) => cluster.Until(
        () => passes ? cluster.Report(host).Conditions is []
            : cluster.Report(host).DeliveryFault("vip")?.Name == ConditionReport.StandbyTest,
        $"the test of host {host} does not {(passes ? "pass" : "fail")}");

    private static void Reject(RoutedCluster cluster, int host) => cluster.Reconfigure(host,
        $"s|^filter clusterportal {{|& if net = {Vip4}/32 then reject;|",
        $"ip prefix-list vip permit {Vip4}/32", "route-map clusterportal deny 5", "match ip address prefix-list vip");
}
