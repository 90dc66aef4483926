using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Tests.Support.RoutedCluster;

namespace ClusterPortal.Agent.Host.Tests.Bgp;

/// <summary>The printed lines beside a user's own: the router gets the VIPs, and all else as before.</summary>
[Trait("Suite", "soak")]
public sealed class JoinedConfigurationTests
{
    private const string Anycast4 = "192.0.2.80";
    private const string Anycast6 = "2001:db8:100::80";

    private static readonly string Print = string.Join(' ', AgentProgram.Command) + " routing-config";

    [RootFact]
    public void The_lines_for_BIRD_add_the_VIPs_and_nothing_else() => JoinAll(BgpDaemon.Bird);

    [RootFact]
    public void The_lines_for_FRR_add_the_VIPs_and_nothing_else() => JoinAll(BgpDaemon.Frr);

    [RootFact]
    public void A_reload_of_the_whole_FRR_file_changes_nothing()
    {
        const string Forwarding = "/proc/sys/net/ipv?/conf/all/forwarding";
        const string Sessions = "vtysh -c 'show bgp neighbors' | grep 'Connections established'";
        using var cluster = new RoutedCluster(BgpDaemon.Frr, nodes: 2);
        foreach (var host in cluster.Nodes)
            cluster.Run(host, $"echo {host - 1} | tee {Forwarding}; ip link add cp-route up type bridge; ip a add {Vip4} dev cp-route");
        cluster.StartRouting();
        cluster.Until(() => cluster.NextHops() is [1, 2], "the nodes do not announce");
        foreach (var host in cluster.Nodes)
        {
            var sessions = cluster.AtDaemon(host, Sessions);
            cluster.AtDaemon(host, "mount -n -t tmpfs tmpfs /var/log; cp conf frr.conf; "
                + "frr-reload.py --reload --stdout --bindir $PWD --confdir $PWD --rundir $PWD $PWD/frr.conf");
            Assert.Equal($"{host - 1}\n{host - 1}", cluster.Run(host, $"cat {Forwarding}").Trim());
            Assert.Equal(sessions, cluster.AtDaemon(host, Sessions));
            Assert.Equal("0 0", cluster.Changes(host, "withdraws"));
        }
    }

    /// <summary>Six configurations; PORTAL_SEED selects others.</summary>
    private static void JoinAll(BgpDaemon daemon)
    {
        var first = 6 * int.Parse(Environment.GetEnvironmentVariable("PORTAL_SEED") ?? "0", CultureInfo.InvariantCulture);
        Join(daemon, first);
        Join(daemon, first + 3);
    }

    private static void Join(BgpDaemon daemon, int seed)
    {
        Func<int, int, string> existing = daemon == BgpDaemon.Bird ? ExistingConfigurations.Bird : ExistingConfigurations.Frr;
        using var cluster = new RoutedCluster(daemon)
        {
            Bfd = null,
            Configuration = (host, _) => existing(seed + host - 1, host),
            // Some nodes announce their own network, to which the router must keep its direct route.
            RouterLines = "protocol direct { ipv4; ipv6; } log \"log\" all; debug protocols { routes };",
        };
        foreach (var host in cluster.Nodes)
            cluster.Run(host, ExistingConfigurations.HostSetup(host));
        cluster.StartRouting();
        var before = SettledRoutes(cluster);
        foreach (var host in cluster.Nodes)
        {
            cluster.AtDaemon(host, daemon == BgpDaemon.Frr ? $"for n in 1 2; do {Print} frr --as 65001 >lines; vtysh -f lines; done"
                : $"{Print} bird --as 65001 >>conf; sed -i \"s|{ExistingConfigurations.FilterStart}|$(grep '^  if proto' conf)|\" conf; "
                + "birdc -s bird.ctl configure | grep Reconfig");
        }

        cluster.StartAgents(WithAnycast);
        foreach (var owner in cluster.Nodes)
        {
            cluster.WaitForRoutes(owner, claimed: true);
            cluster.WaitForRoutes(owner, claimed: false);
            cluster.WaitForService(owner);
            Expect(owner, Anycast4, Anycast6, Vip4, Vip6);
            Assert.True(cluster.Changes(owner, "withdraws") == "0 0",
                cluster.AtDaemon(cluster.Router, $"grep 'node{owner}.* > ' log; cat ../{owner}/conf") + cluster.Logs());
            cluster.Order(owner, "standby");
            Expect(owner);
        }

        void Expect(int host, params string[] vips)
        {
            Wait.Until(
                () => Added(host).SetEquals(vips.Select(vip => vip + (vip.Contains(':', StringComparison.Ordinal) ? "/128" : "/32"))),
                () => $"host {host} adds {string.Join(' ', Added(host))}\n{cluster.AtDaemon(host, "cat conf")}", pauseMs: 200);
            Assert.Empty(before[host - 1].Except(cluster.RoutesFrom(host)));
        }

        HashSet<string> Added(int host) => [.. cluster.RoutesFrom(host).Keys.Except(before[host - 1].Keys)];
    }

    /// <summary>FRR applies new route maps after 5 s, and no daemon says when it has sent everything.</summary>
    private static List<SortedDictionary<string, string>> SettledRoutes(RoutedCluster cluster)
    {
        var (last, unchanged) = ("", Stopwatch.StartNew());
        Wait.Until(() =>
        {
            var routes = cluster.Nodes.Select(cluster.RoutesFrom).ToList();
            var text = string.Concat(routes.SelectMany(table => table));
            if (text != last || routes.Exists(table => table.Count < 2))
                unchanged.Restart();
            last = text;
            return unchanged.Elapsed.TotalSeconds > 6;
        }, () => last, pauseMs: 500);
        return [.. cluster.Nodes.Select(cluster.RoutesFrom)];
    }

    private static ClusterTopology WithAnycast(ClusterTopology topology)
    {
        var vip = new IpResource { Name = "any4", Address = Anycast4, Routed = true, OnEveryMember = true };
        var group = new Group { Name = "any", Resources = [vip, vip with { Name = "any6", Address = Anycast6 }] };
        return topology with { Groups = [.. topology.Groups, group] };
    }
}
