using ClusterPortal.Shared.Topology;
using static ClusterPortal.Tests.Support.RoutedCluster;

namespace ClusterPortal.Agent.Host.Tests.Bgp;

[Trait("Suite", "soak")]
public sealed class RouteStabilityTests
{
    [RootFact]
    public void With_BIRD_a_claim_outlasts_a_restart_but_not_a_kill() => Claims(BgpDaemon.Bird);

    [RootFact]
    public void With_FRR_a_claim_outlasts_a_restart_but_not_a_kill() => Claims(BgpDaemon.Frr);

    [RootFact]
    public void With_the_previous_BIRD_file_an_upgrade_changes_no_route() => Upgrades(BgpDaemon.Bird);

    [RootFact]
    public void With_the_previous_FRR_file_an_upgrade_changes_no_route() => Upgrades(BgpDaemon.Frr);

    [RootFact]
    public void With_unnumbered_BIRD_a_live_VIP_changes_its_kind() => ChangesKind(BgpDaemon.Bird, printed =>
        printed[..printed.IndexOf("protocol bgp", StringComparison.Ordinal)]
        + Unnumbered("up", 65001, "fe80::1 as 65000", "import none; export filter clusterportal;"));

    [RootFact]
    public void With_unnumbered_FRR_a_live_VIP_changes_its_kind() => ChangesKind(BgpDaemon.Frr, printed => printed
        .Replace("10.0.1.1 ", "p2p ", StringComparison.Ordinal).Replace("2001:db8:1::1 ", "p2p ", StringComparison.Ordinal)
        .Replace("remote-as", "interface remote-as", StringComparison.Ordinal));

    [RootFact]
    public void With_OSPF_the_daemon_is_not_asked_and_a_hung_owner_is_replaced()
    {
        const string Link = "interface \"eth0\" { type ptp; hello 1; retransmit 2; };";
        const string Stubs = "interface \"cp-claim\" { stub; cost 1; }; interface \"cp-route\" { stub; cost 100; };";
        using var cluster = new RoutedCluster(BgpDaemon.Bird)
        {
            RouterLines = $"protocol ospf {{ area 0 {{ {Link} }}; }}",
            Configuration = (host, _) =>
                $"router id 10.0.{host}.11; protocol device {{}} protocol ospf {{ area 0 {{ {Link} {Stubs} }}; }}",
        };
        cluster.StartDaemons();
        cluster.StartAgents(topology => topology with { Routing = new() { Daemon = BgpDaemon.Other } });
        cluster.WaitForOwner(1);
        cluster.Until(() => cluster.NextHops() is [1], "the router does not learn the VIP");
        cluster.Until(() => cluster.Nodes.All(host => cluster.TryReport(host) is { Routing: null, Conditions: [] }), "BGP is missed");
        Tool.Signal(cluster[1], "STOP");
        cluster.WaitForOwner(2);
        cluster.Until(() => cluster.NextHops() is [2], "the route does not follow the VIP");
    }

    private static string Unnumbered(string name, int localAs, string neighbour, string policy) =>
        $"protocol bgp {name} {{ local as {localAs}; neighbor {neighbour}; interface \"p2p\"; error wait time 1, 2; "
        + $"ipv4 {{ extended next hop; {policy} }}; ipv6 {{ {policy} }}; }}";

    /// <param name="unnumbered">Makes the first node's configuration.</param>
    private static void ChangesKind(BgpDaemon daemon, Func<string, string> unnumbered)
    {
        using var cluster = new RoutedCluster(daemon)
        {
            Bfd = null,
            Configuration = (host, printed) => host == 1 ? unnumbered(printed) : printed,
            RouterLines = "protocol radv { interface \"p2p\" { max ra interval 4; default lifetime 0; }; } "
                + Unnumbered("node1v46", 65000, "fe80::2 as 65001", "import all; export none;"),
        };
        cluster.Run(1, $"ip link add p2p type veth peer name p2p netns {cluster.Network.Host(cluster.Router)}");
        foreach (var (host, address) in new[] { (cluster.Router, "fe80::1"), (1, "fe80::2") })
            cluster.Run(host, $"ip link set p2p addrgenmode none; ip link set p2p up; ip address add {address}/64 dev p2p nodad");
        cluster.StartDaemons();
        cluster.Until(() => cluster.AskRouter("show protocols node1v46").Contains("Established", StringComparison.Ordinal), "no session");
        ClusterTopology routed = null!;
        cluster.StartAgents(topology => routed = topology);
        cluster.Until(() => cluster.Serves(1), "clients do not reach the owner");
        Change(vip => vip with { OnEveryMember = true }, 2, 2, 2);
        cluster.WaitForRoutes(1, claimed: false);
        Change(vip => vip, 2, 0, 0);
        Change(vip => vip with { Routed = null, Interface = "eth0" }, 0, 0, 0);
        Change(vip => vip, 2, 0, 0);
        cluster.Until(() => cluster.Serves(1), "clients do not reach the owner again");

        // The revision reaches the others from the third node, as it does while the portal is down.
        void Change(Func<IpResource, Resource> edit, params int[] routes)
        {
            cluster.Kill(3);
            var group = routed.Groups[0];
            cluster.Store(3, routed with { Groups = [group with { Resources = [.. BgpRouting.VipsOf(group).Select(edit)] }] });
            cluster.Start(3);
            cluster.Until(() => cluster.Nodes.All(host => cluster.RoutesFrom(host).Count == routes[host - 1]),
                $"the nodes do not announce {string.Join(", ", routes)} routes");
        }
    }

    private static void Claims(BgpDaemon daemon)
    {
        using var cluster = new RoutedCluster(daemon);
        cluster.Start(topology => topology with { Routing = topology.Routing! with { ClaimSeconds = 3_600 } });
        cluster.WaitForRoutes(1, claimed: true);
        var updates = cluster.Changes(1, "updates");
        cluster.Order(1, "restart");
        cluster.WaitForStarts(1, 3);
        WaitForRenewals(cluster);
        Assert.Equal((updates, "0 0"), (cluster.Changes(1, "updates"), cluster.Changes(1, "withdraws")));

        cluster.Kill(1);
        cluster.WaitForRoutes(2, claimed: true);
        cluster.Until(() => cluster.RoutesFrom(1).Count == 0, "the killed agent's routes stay");
        cluster.Order(2, "standby");
        cluster.Until(() => cluster.RoutesFrom(2).Count == 0, "a stop during the claim leaves a route");
    }

    private static void Upgrades(BgpDaemon daemon)
    {
        var previous = Environment.GetEnvironmentVariable("CLUSTERPORTAL_PREVIOUS_AGENT");
        Assert.True(previous is not null, "Run this with ./portal test NAME.");
        using var cluster = new RoutedCluster(daemon) { Printer = previous };
        var (inner, program) = (cluster.Wrapper, cluster.PathOf("agent"));
        Tool.Run("install", previous, program);
        cluster.Wrapper = host => host > 1 ? inner(host)
            : [.. inner(host), "sh", "-c", $"shift {AgentProgram.Command.Count}; exec {program} \"$@\"", "sh"];
        cluster.Start();
        cluster.Until(() => HasClaim(), "no claim begins");
        cluster.Until(() => !HasClaim(), "the claim does not end");
        cluster.WaitForRoutes(1, claimed: false);
        var updates = cluster.Changes(1, "updates");

        File.WriteAllText(program + ".new", $"#!/bin/sh\nexec {string.Join(' ', AgentProgram.Command)} \"$@\"\n");
        Tool.Run("install", AgentProgram.Released ?? program + ".new", program);
        cluster.Order(1, "restart");
        cluster.WaitForStarts(1, 3);
        WaitForRenewals(cluster);
        Assert.Equal((updates, "0 0"), (cluster.Changes(1, "updates"), cluster.Changes(1, "withdraws")));

        cluster.Order(1, "standby");
        cluster.WaitForRoutes(2, claimed: true);
        cluster.WaitForRoutes(2, claimed: false);
        cluster.WaitForService(2);

        bool HasClaim() => cluster.Run(1, "ip address show cp-claim || true").Contains(Vip4, StringComparison.Ordinal);
    }

    /// <summary>More of them than an address of the previous process could outlast.</summary>
    private static void WaitForRenewals(RoutedCluster cluster) =>
        Assert.Equal("10", cluster.Run(1, $"timeout 60 ip -4 monitor address dev cp-route | grep -c -m10 {Vip4}").Trim());
}
