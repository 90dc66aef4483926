using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary><c>add</c> and <c>remove</c>, with what people would guess.</summary>
public sealed class PartEditTests
{
    private const string Balance = "add service 80 --server web1=192.0.2.21 --server 192.0.2.22";

    [Theory]
    [InlineData("add vip 192.0.2.101/24", "\"address\":\"192.0.2.101\",\"prefixLength\":24", "remove vip 192.0.2.101")]
    [InlineData("add vip 2001:DB8::1 --new-group six", "\"name\":\"six\"", "remove vip 2001:db8:0::1/64")]
    [InlineData("add check http://localhost:8080/up", "\"request\":\"/up\"", "remove check http://127.0.0.1:8080/up")]
    [InlineData("add check /health", "\"kind\":\"http\"", "remove check")]
    [InlineData("add check 3306 --interval 2", "\"intervalMs\":2000", "remove check :3306")]
    [InlineData("add check haproxy", "\"unit\":\"haproxy.service\"", "remove check haproxy.service")]
    [InlineData("add check \"/usr/bin/pidof 'my app'\"", "[\"/usr/bin/pidof\",\"my app\"]", "remove check pidof")]
    [InlineData("add check --process nginx", "\"process\":\"nginx\"", "remove check nginx")]
    [InlineData("add service app --stateless", "\"exclusive\":false", "remove service app.service")]
    [InlineData("add node lb3=192.0.2.13", "\"name\":\"lb3\",\"roles\":[\"director\"]", "remove node lb3 --accept-split-risk")]
    [InlineData("add node w 192.0.2.30 --role witness", "\"witness\":\"w\"", "remove node w --accept-split-risk")]
    [InlineData("add webhook https://hooks.example.org/secret", "example.org/secret", "remove webhook hooks.example.org")]
    [InlineData("add hook \"/usr/bin/logger gone\" --on stop", "\"on\":\"stop\"", "remove hook /usr/bin/logger")]
    public async Task Remove_undoes_what_add_has_done(string add, string stored, string remove)
    {
        var cluster = new EditedCluster(EditedCluster.Pair);
        var before = cluster.Sparse;
        await cluster.RunAsync(add);
        Assert.Contains(stored, cluster.Sparse, StringComparison.Ordinal);
        await cluster.RunAsync(remove);
        Assert.Equal(before, cluster.Sparse);
    }

    [Theory]
    [InlineData("443", "https", 443, IpvsProtocol.Tcp)]
    [InlineData("https", "https", 443, IpvsProtocol.Tcp)]
    [InlineData("192.0.2.100:53/udp", "dns", 53, IpvsProtocol.Udp)]
    [InlineData("shop --port 8080", "shop", 8080, IpvsProtocol.Tcp)]
    [InlineData("--vip 192.0.2.100 --port 80", "http", 80, IpvsProtocol.Tcp)]
    public async Task A_first_virtual_service_brings_its_table(string words, string name, int port, IpvsProtocol protocol)
    {
        var cluster = await EditedCluster.PairAfterAsync($"add service {words} --server 192.0.2.21,192.0.2.22");
        var service = Assert.Single(IpvsCompiler.ServicesOf(cluster.Topology, cluster.Topology.Groups[0]));
        Assert.Equal((name, port, protocol, 2), (service.Name, service.Port, service.Protocol, service.RealServers.Count));
        await cluster.RunAsync($"remove service {port}");
        Assert.Empty(cluster.Topology.VirtualServices);
    }

    [Fact]
    public async Task A_new_server_follows_the_others_and_a_known_one_gets_the_weight()
    {
        var cluster = await EditedCluster.PairAfterAsync(
            "add service 80 --server web1=198.51.100.21:8080 --forwarding nat", "add server 198.51.100.22", "add server web1 --weight 3");
        Assert.Equal(["198.51.100.21 8080 Masq 3", "198.51.100.22 8080 Masq 1"],
            cluster.Topology.VirtualServices[0].RealServers.Select(one => $"{one.Address} {one.Port} {one.Forwarding} {one.Weight}"));
        await cluster.RunAsync("remove server 198.51.100.22:8080 web1");
        Assert.Empty(cluster.Topology.VirtualServices[0].RealServers);
    }

    [Fact]
    public async Task A_server_without_a_name_is_removed_by_that_of_its_node()
    {
        var cluster = await EditedCluster.PairAfterAsync(Balance, "add node web2=192.0.2.22", "remove server web2");

        Assert.Equal("web1", Assert.Single(cluster.Topology.VirtualServices[0].RealServers).Name);
    }

    [Fact]
    public async Task Nodes_and_servers_at_one_address_get_the_role_in_either_order()
    {
        var cluster = await EditedCluster.PairAfterAsync(Balance, "add server lb1", "add node web1=192.0.2.21");
        Assert.Equal(["lb1", "web1"], cluster.Topology.Nodes.Where(node => node.Roles.Contains(NodeRole.RealServer)).Select(n => n.Name));
        Assert.Contains("ssh web1 clusterportal join <", Assert.Single(cluster.NextSteps), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/health", "Negotiate http  /health ")]
    [InlineData("https://shop.example:8443/up", "Negotiate https 8443 /up shop.example")]
    [InlineData("mysql", "Negotiate mysql   ")]
    [InlineData("8081", "Connect  8081  ")]
    [InlineData("/usr/local/bin/check --service http", "Command    ")]
    public async Task A_load_balancers_check_is_that_of_its_servers_and_keeps_its_pace(string words, string expected)
    {
        var cluster = await EditedCluster.PairAfterAsync(Balance, "add check ping --interval 500ms", "add check " + words);
        var check = cluster.Topology.VirtualServices[0].Check;
        Assert.Equal(expected, $"{check.Type} {check.Service} {check.Port} {check.Request} {check.VirtualHost}");
        Assert.Equal((500, 500), (check.IntervalMs, check.TimeoutMs));
    }

    [Fact]
    public async Task Each_node_checks_its_own_address_and_its_check_goes_with_it()
    {
        var cluster = await EditedCluster.PairAfterAsync("add check http://192.0.2.11/");
        Assert.Equal(2, cluster.Topology.Groups[0].Conditions!.Count);
        await cluster.RunAsync("remove node lb1");
        Assert.Equal("192.0.2.12", Assert.IsType<HttpCondition>(Assert.Single(cluster.Topology.Groups[0].Conditions!)).Address);
    }

    [Theory]
    [InlineData("docs/everyday.md")]
    [InlineData("docs/guides/floating-ip.md")]
    public async Task The_tasks_fit_the_pair(string page) =>
        await AssertEachEditChangesAsync(await EditedCluster.PairAfterAsync("add node lb3=192.0.2.13"), page);

    [Fact]
    public async Task The_lvs_tasks_fit_the_cluster_of_the_quick_start()
    {
        var cluster = new EditedCluster(new ManualPage("examples/lvs-dr.yaml").Text);
        await cluster.RunAsync("add service db --port 3306");
        await cluster.RunAsync("edit --set /virtualServices/http/scheduler=wrr"); // the task on weights begins with that
        await AssertEachEditChangesAsync(cluster, "docs/guides/lvs-tasks.md");
    }

    private static async Task AssertEachEditChangesAsync(EditedCluster cluster, string page)
    {
        const string program = "clusterportal ";
        var lines = new ManualPage(page).Text.Split('\n').Select(line => line.Trim())
            .Where(line => line.Split(' ') is ["clusterportal", "add" or "remove", ..]).ToList();
        Assert.NotEmpty(lines);
        foreach (var line in lines)
        {
            var before = cluster.Sparse;
            await cluster.RunAsync(line[program.Length..]);
            Assert.NotEqual(before, cluster.Sparse, StringComparer.Ordinal);
        }
    }

    [Theory]
    [InlineData("add vip 192.0.2.102", "--group. The cluster has: vip, dmz.")]
    [InlineData("add vip 192.0.2.100 --group vip", "already the VIP vip1")]
    [InlineData("add vip 192.0.2 --group vip", "not an address such as")]
    [InlineData("add vip 192.0.2.5/33 --group vip", "not a prefix length")]
    [InlineData("add server 192.0.2.23", "--service. The cluster has: http, https.")]
    [InlineData("add server 192.0.2.23:99999 --service http", "not a server such as")]
    [InlineData("add service 25", "--vip. The cluster has: 192.0.2.100, 203.0.113.100.")]
    [InlineData("add service 192.0.2.7:25", "add vip 192.0.2.7")]
    [InlineData("add check http://127.0.0.1/", "(--service http, --service https), or each node (--group vip, --group dmz)")]
    [InlineData("add check http://me:secret@192.0.2.1/ --group vip", "A URL with a login cannot")]
    [InlineData("add check", "Give one thing to check")]
    [InlineData("add node 192.0.2.13", "lb3=192.0.2.13")]
    [InlineData("remove server web1", "web1 is in: http, https.")]
    [InlineData("remove vip vip1", "First remove the virtual services on this VIP: http, https.")]
    [InlineData("remove node lb9", "The cluster has: lb1, lb2.")]
    [InlineData("remove webhook", "no such webhook")]
    public async Task A_refusal_names_the_choices_or_a_valid_form(string line, string expected)
    {
        var cluster = await EditedCluster.PairAfterAsync(Balance, "add service 443 --server web1", "add vip 203.0.113.100 --new-group dmz");
        Assert.Contains(expected, await cluster.RefusalAsync(line), StringComparison.Ordinal);
    }
}
