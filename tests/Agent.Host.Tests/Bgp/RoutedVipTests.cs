using ClusterPortal.Agent.Host.Vips.Bgp;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Tests.Support.RoutedCluster;

namespace ClusterPortal.Agent.Host.Tests.Bgp;

public sealed class RoutedVipTests
{
    [RootFact]
    [Trait("Suite", "extended")]
    public void With_BIRD_the_VIPs_leave_a_hung_agent_and_a_dead_daemon() => FailsOver(BgpDaemon.Bird);

    [RootFact]
    [Trait("Suite", "soak")]
    public void With_FRR_the_VIPs_leave_a_hung_agent_and_a_dead_daemon() => FailsOver(BgpDaemon.Frr);

    [RootFact]
    [Trait("Suite", "soak")]
    public void Faults_of_BIRD_are_named_and_stop_nothing() => NamesFaults(BgpDaemon.Bird);

    [RootFact]
    [Trait("Suite", "soak")]
    public void Faults_of_FRR_are_named_and_stop_nothing() => NamesFaults(BgpDaemon.Frr);

    [RootFact]
    [Trait("Suite", "extended")]
    public void With_BIRD_anycast_outlasts_quorum_and_a_restart_but_not_a_hang() => Anycasts(BgpDaemon.Bird);

    [RootFact]
    [Trait("Suite", "soak")]
    public void With_FRR_anycast_outlasts_quorum_and_a_restart_but_not_a_hang() => Anycasts(BgpDaemon.Frr);

    private static void Anycasts(BgpDaemon daemon)
    {
        using var cluster = new RoutedCluster(daemon);
        cluster.Start(topology => topology with
        {
            Groups = [.. topology.Groups.Select(g => g with { Resources =
                [.. g.Resources.Select(r => r with { OnEveryMember = true })] })],
        });
        cluster.Until(() => cluster.NextHops() is [1, 2, 3], "not all nodes announce");
        Tool.Signal(cluster[3], "TERM");
        cluster.Until(() => cluster[3].HasExited, "the agent does not stop");
        Assert.DoesNotContain(Vip4, cluster.Run(3, "ip address show " + BgpRouting.RouteDevice), StringComparison.Ordinal);
        cluster.Until(() => cluster.NextHops() is [1, 2] && AnswersDirectly(cluster, 3), "a withdrawn node drops late packets");

        Tool.Signal(cluster[2], "STOP");
        cluster.Until(() => cluster.NextHops() is [1] && cluster.Serves(1), "the hung agent's routes stay");
        cluster.WaitForStatus(1, "only active-active groups run here");
        cluster.Order(1, "restart");
        cluster.WaitForStarts(1, 3);
        cluster.Until(() => cluster.Report(1).Addresses is [{ Set: true }, { Set: true }], "the new process does not keep the VIPs");
        Assert.Matches(@"Import withdraws: +0 ", cluster.AskRouter("show protocols all node1v4"));
        Tool.Signal(cluster[2], "CONT");
        cluster.Until(() => cluster.NextHops() is [1, 2], "the agent that woke does not announce again");
    }

    private static void FailsOver(BgpDaemon daemon)
    {
        using var cluster = new RoutedCluster(daemon);
        cluster.Start();
        cluster.WaitForService(1);
        cluster.Until(() => cluster.Report(1).Routing?.Peerings is [{ Bfd: "Up", RouterId: "10.0.5.1" }, { Bfd: "Up" }], "no BFD");

        // As on directors that are also real servers: these copies never expire, so only the filter keeps them silent.
        cluster.Until(() => cluster.Run(3, "nft list ruleset").Contains(Vip4, StringComparison.Ordinal), "host 3 has no filter");
        var copy = daemon == BgpDaemon.Bird ? $"{Vip4}/32 dev lo" : $"{Vip4}/31 dev {BgpRouting.AcceptDevice} noprefixroute";
        cluster.Run(1, $"ip address add {copy}");
        cluster.Run(3, $"ip address add {copy}");
        cluster.Until(() => Routes(cluster).Split("as_path: 65001 65001").Length == 3, "the claims do not end");
        Assert.Empty(cluster.Report(1).Routing!.Unannounced);
        Assert.DoesNotContain(cluster.Report(1).Warnings, warning => warning != NodeWarning.LoopLate);

        Tool.Signal(cluster[1], "STOP");
        cluster.Until(() => Routes(cluster).Split("as_path: 65001\n").Length == 3, "the new owner makes no claim");
        cluster.WaitForService(2);
        cluster.Until(() => !Routes(cluster).Contains("node1", StringComparison.Ordinal), "the hung agent's routes stay");
        Assert.False(AnswersDirectly(cluster, 1));
        cluster.Run(1, "nft list ruleset >" + cluster.PathOf("rules") + "; nft flush ruleset");
        Assert.False(AnswersDirectly(cluster, 1), "the eBPF layer alone lets the VIP through");
        cluster.Run(1, "nft -f " + cluster.PathOf("rules"));
        TcxTool.RemoveFilter(cluster.Network.Host(1), "eth0");
        Assert.False(AnswersDirectly(cluster, 1), "nftables alone lets the VIP through");
        cluster.Until(() => AnswersDirectly(cluster, 2), "a direct ping does not reach the owner");

        cluster.SignalDaemon(2, "KILL");
        cluster.WaitForService(3);
        cluster.WaitForStatus(2, "is not listening on");
        Assert.DoesNotContain(Vip4, cluster.Run(2, "ip address"), StringComparison.Ordinal);
    }

    private static void NamesFaults(BgpDaemon daemon)
    {
        using var cluster = new RoutedCluster(daemon);
        cluster.Start(topology => topology with { Routing = topology.Routing! with { Peerings = ["router1", "router2", "typo"] } });
        cluster.WaitForService(1);
        Assert.Equal(["typo"], cluster.Report(1).Routing!.UnknownPeerings);
        Assert.Equal("the routing daemon has no peering typo",
            $"{DaemonReading.Take(cluster.RoutingOf(cluster.Home(1)) with { Peerings = ["typo"] }).Lack(ipv6: false)}");
        Assert.Contains("is not listening", $"{DaemonReading.Take(cluster.RoutingOf("/missing")).Trouble}", StringComparison.Ordinal);

        cluster.AskRouter("disable \"node*\"");
        cluster.Until(() => cluster.Report(1).Routing!.Unannounced is [Vip4, Vip6], "the lost routes are not reported");
        cluster.WaitForStatus(3, "no established BGP session carries IPv4");
        cluster.AskRouter("enable \"node1*\"");
        cluster.WaitForService(1);
        cluster.AskRouter("enable \"node*\"");
        cluster.Until(() => cluster.Report(2).Conditions is [] && cluster.Report(1).Routing!.Unannounced is [], "the problem stays");
        Assert.Empty(cluster.Events(1, EventKind.GroupStopping));

        cluster.SignalDaemon(1, "STOP");
        cluster.WaitForService(2);
        cluster.WaitForStatus(1, "does not answer");

        cluster.Reconfigure(2, "/ipv6/s/export filter clusterportal/export none/",
            "router bgp 65001", "address-family ipv6 unicast", "no redistribute connected");
        cluster.Until(() => cluster.Report(2).Routing!.Unannounced is [Vip6], "the missing export is not reported");
        cluster.WaitForService(3);

        cluster.Reconfigure(3, "s/graceful restart off/graceful restart on/", "router bgp 65001", "bgp graceful-restart");
        cluster.WaitForStatus(3, NodeWarning.GracefulRestart);
    }

    [RootFact]
    public void The_default_graceful_restart_mode_of_FRR_is_a_warning_without_BFD()
    {
        using var cluster = new RoutedCluster(BgpDaemon.Frr) { Bfd = null };
        cluster.Start();
        cluster.WaitForService(1);
        Assert.DoesNotContain(cluster.Report(1).Warnings, w => w.StartsWith(NodeWarning.GracefulRestart, StringComparison.Ordinal));
        cluster.Reconfigure(1, "", "router bgp 65001", "no bgp graceful-restart-disable");
        cluster.WaitForStatus(1, NodeWarning.GracefulRestart);
    }

    private static string Routes(RoutedCluster cluster) => cluster.AskRouter("show route all");

    /// <summary>As over a stale route.</summary>
    private static bool AnswersDirectly(RoutedCluster cluster, int host) => cluster.Run(cluster.Router,
        $"ip route add {Vip4} via 10.0.{host}.11 metric 1; ping -c1 -W0.3 {Vip4} || true; ip route del {Vip4} metric 1")
        .Contains(" 1 received", StringComparison.Ordinal);
}
