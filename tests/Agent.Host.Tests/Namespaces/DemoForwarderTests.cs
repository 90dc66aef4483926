using System.Net;
using ClusterPortal.Agent.Demo;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>The forwarder's rules in a real kernel. Host 1 has the VIP, hosts 1 to 3 are real servers, and host 4 is the client.</summary>
public sealed class DemoForwarderTests
{
    private const int Client = 4;

    private static readonly IpvsServiceKey Web = new(IpvsProtocol.Tcp, AgentCluster.Vip, 80, 0, Ipv6: false);

    [Theory]
    [InlineData("wlc", 6)]
    [InlineData("lc", 2)]
    [InlineData("rr", 2)]
    public void Weights_count_only_where_IPVS_counts_them(string scheduler, int shares)
    {
        var servers = ((uint[])[5, 1, 0]).Select((weight, i) =>
            new IpvsDestination { Key = Server(i + 1), Forwarding = IpvsForwarding.Route, Weight = weight });
        var table = new IpvsTable([new IpvsServiceEntry(new IpvsService { Key = Web, Scheduler = scheduler }, [.. servers])]);
        Assert.Contains($"random mod {shares} ", ForwarderRules.Script(table, new HashSet<IPAddress>()), StringComparison.Ordinal);
    }

    [RootFact]
    public void New_connections_follow_the_weights_and_a_drained_server_keeps_its_open_one()
    {
        using var hosts = new AgentCluster(hosts: 3);
        hosts.Run(1, $"ip address add {AgentCluster.Vip}/32 dev eth0");
        try
        {
            for (var host = 1; host <= 3; host++)
                Serve(hosts, host);
            Balance(hosts, 1, 9, 0);
            var answers = hosts.Run(Client, $"for i in $(seq 150); do curl -s --noproxy '*' -m 30 {AgentCluster.Vip}; done")
                .Split('\n', StringSplitOptions.RemoveEmptyEntries).CountBy(answer => answer, StringComparer.Ordinal).ToDictionary();
            Assert.Equal(150, answers["1"] + answers["2"]);
            Assert.InRange(answers["2"], 105, 149);
            Assert.True(ForwarderRules.Totals(Listing(hosts))[NameOf(2)].Connections >= (ulong)answers["2"]);

            Balance(hosts, 0, 0, 1);
            var (go, page) = (hosts.PathOf("go"), hosts.PathOf("page"));
            hosts.Run(Client, $"timeout 90 bash -c 'exec 3<>/dev/tcp/{AgentCluster.Vip}/80; until [ -e {go} ]; do sleep 0.05; done; "
                + $"printf \"GET / HTTP/1.0\\r\\n\\r\\n\" >&3; cat <&3' >{page} 2>&1 </dev/null &");
            Wait.Until(() => OpenOn(3) == 1, "the connection is counted");
            Balance(hosts, 0, 1, 0);
            Assert.Equal("2", hosts.Run(Client, $"curl -s --noproxy '*' -m 30 {AgentCluster.Vip}").Trim());
            File.WriteAllText(go, "");
            Wait.Until(() => File.ReadAllText(page).EndsWith("\n3\n", StringComparison.Ordinal), "the drained server answers");
            Wait.Until(() => OpenOn(3) == 0, "the closed connection is no longer counted");

            Balance(hosts, 1); // the servers that took most connections leave
            Assert.True(ForwarderRules.TotalsOf(Web, ForwarderRules.Totals(Listing(hosts))).Sum(s => (long)s.Connections) > 150);
        }
        finally
        {
            hosts.Run(Client, $"kill $(cat {hosts.PathOf("pids")})");
        }

        int OpenOn(int host) => ForwarderRules.OpenConnections(Listing(hosts))[NameOf(host)];
    }

    private static IpvsDestinationKey Server(int host) => new(IPAddress.Parse($"10.88.0.{host}"), 80);

    private static string NameOf(int host) => ForwarderRules.NameOf(Web, Server(host));

    private static string Listing(AgentCluster hosts) => hosts.Run(1, $"nft -j list table {ForwarderRules.Table}");

    private static void Serve(AgentCluster hosts, int host)
    {
        var pages = Directory.CreateDirectory(hosts.PathOf($"www{host}")).FullName;
        File.WriteAllText(Path.Combine(pages, "index.html"), $"{host}\n");
        if (host > 1)
        {
            hosts.Run(host, $"ip address add {AgentCluster.Vip}/32 dev lo; cd /proc/sys/net/ipv4/conf/all; "
                + "echo 1 >arp_ignore; echo 2 >arp_announce");
        }

        hosts.Run(host, $"busybox httpd -f -p 80 -h {pages} >/dev/null 2>&1 </dev/null & echo $! >>{hosts.PathOf("pids")}");
        Wait.Until(() => hosts.Run(host, "ss -Hltn").Contains(":80 ", StringComparison.Ordinal), "the web server listens");
    }

    private static void Balance(AgentCluster hosts, params uint[] weights)
    {
        var servers = weights.Select((weight, i) =>
            new IpvsDestination { Key = Server(i + 1), Forwarding = IpvsForwarding.Route, Weight = weight });
        var table = new IpvsTable([new IpvsServiceEntry(new IpvsService { Key = Web, Scheduler = "wrr" }, [.. servers])]);
        File.WriteAllText(hosts.PathOf("rules"), ForwarderRules.Script(table, new HashSet<IPAddress> { Server(1).Address }));
        hosts.Run(1, $"nft -f {hosts.PathOf("rules")}");
    }
}
