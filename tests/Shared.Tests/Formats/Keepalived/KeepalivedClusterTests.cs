using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Keepalived.KeepalivedImport;

namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

/// <summary>The files of several nodes become one cluster that behaves as they did.</summary>
public sealed class KeepalivedClusterTests
{
    [Fact]
    public void Instances_are_joined_whatever_their_names_and_the_files_name_the_nodes()
    {
        const string same = "global_defs {;router_id LVS_DEVEL;};";
        var group = Assert.Single(Read(same + Instance("priority 150", name: "A"), same + Instance(name: "B")).Created().Groups);
        Assert.Equal([new("lb1", 150), new("lb2", 100)], group.Preferences);
    }

    [Fact]
    public void Each_node_keeps_its_interfaces()
    {
        var report = Read(File("eth0", "eth1", "eth0"), File("ens33", "eth0", "ens35"));
        var topology = report.Created();
        Assert.Empty(report.Warned());
        Assert.Equal("eth0 eth0:1 eth0 eth1 eth0", Used("lb1"));
        Assert.Equal("ens33 ens33:1 ens35 eth0 ens33", Used("lb2"));

        static string File(string own, string tracked, string second) =>
            Instance($"interface {own};track_interface {{;{tracked};}}", vip: $"192.0.2.100 label {own}:1;192.0.2.101 dev {second}");

        string Used(string node)
        {
            var local = LocalInterfaces.On(topology, node);
            var vips = local.Groups[0].Resources.Cast<IpResource>().ToList();
            var link = (InterfaceCondition)Assert.Single(local.Groups[0].Conditions!, c => c.Nodes.Count == 0 || c.Nodes.Contains(node));
            return $"{vips[0].Interface} {vips[0].Label} {vips[1].Interface} {link.Interface} {local.Paths[0].Interface}";
        }
    }

    [Theory]
    [InlineData("preempt_delay 30", "", FailbackMode.After)]
    [InlineData("nopreempt", "", FailbackMode.Off)]
    [InlineData("", "nopreempt", FailbackMode.On)]
    [InlineData("preempt_delay 0", "", FailbackMode.On)]
    [InlineData("state MASTER;nopreempt", "nopreempt", FailbackMode.On)]
    public void The_best_nodes_preemption_is_the_groups_failback(string best, string other, FailbackMode expected)
    {
        var first = Instance("nopreempt", "192.0.2.9", "DB", 9);
        var topology = Read(first + Instance(other), first + Instance("priority 150;" + best)).Created();
        Assert.Equal([FailbackMode.Off, expected], topology.Groups.Select(group => (group.Failback ?? topology.Failback).Mode));
    }

    [Fact]
    public void Equal_priorities_leave_nothing_to_fail_back_to() =>
        Assert.Single(Read(Instance(), Instance()).Created().Nodes.DistinctBy(node => node.Priority));

    [Fact]
    public void A_nodes_address_is_the_one_that_only_the_others_list()
    {
        string File(int peer) => Instance($"unicast_peer {{;10.0.0.{peer};}}")
            + Instance($"interface eth1;unicast_peer {{;10.1.0.{peer};}}", "10.1.0.9", "IN");
        Assert.Equal(["10.0.0.1 10.1.0.1", "10.0.0.2 10.1.0.2"],
            Read(File(2), File(1)).Created()
                .Nodes.Select(n => string.Join(' ', n.Addresses.Select(a => a.Address).Order(StringComparer.Ordinal))),
            StringComparer.Ordinal);
    }

    [Fact]
    public void One_nodes_file_is_completed_by_answers()
    {
        var unicast = Request(Instance("state MASTER;priority 120;unicast_peer {;10.0.0.2;}"));
        Assert.Contains(Importer.Read(unicast).Questions, question => question is { Key: "address.lb1", Required: true });
        Assert.Equal([new("lb1", 120), new("node2", 70)],
            unicast.Answered(("address.lb1", "10.0.0.1"), ("priority.node2.WEB", "70")).Created().Groups[0].Preferences);
        Assert.Equal([new("lb1", 100), new("b", 110), new("c", 90)],
            Request(Instance()).Answered(("nodes.others", "b, c")).Created().Groups[0].Preferences);
    }

    [Fact]
    public void An_instance_runs_only_on_the_nodes_that_have_it() => Assert.Equal(
        [false, true], Read(Instance() + Instance("", "192.0.2.9", "DB", 9), Instance()).Created()
            .Groups.Select(group => group.PreferredOnly));

    [Fact]
    public void A_sync_group_is_one_group_that_also_watches_the_interface_of_its_adverts()
    {
        var file =
            "vrrp_sync_group G {;group {;WEB;IN;};};" + Instance() + Instance("interface eth1;use_vmac", "10.0.0.1 dev eth2", "IN", 7)
            + Instance("use_vmac;virtual_routes {;10.9.0.0/16 dev vrrp.8;}", "10.0.0.2", "MAC", 8);
        var groups = Read(file, file).Created().Groups;
        Assert.Equal(("G", 2, "eth1"), (groups[0].Name, groups[0].Resources.Count, Assert.Single(groups[0].Conditions!).Name));
        Assert.Equal("vrrp.8", groups[1].Resources.OfType<RouteResource>().Single().Interface);
    }

    [Theory]
    [InlineData("use_vmac", "10.0.0.2", "vrrp.26", "00:00:5e:00:01:1a")]
    [InlineData("use_vmac gw 02:0:0:0:7", "10.0.0.2 dev gw", "gw", "02:00:00:00:07:1a")]
    [InlineData("use_vmac 02:00:00:00:07:01", "10.0.0.2", "vrrp.26", "02:00:00:00:07:01")]
    [InlineData("use_vmac", "2001:db8::2", "eth0", null)]
    [InlineData("use_ipvlan gw", "10.0.0.2 dev gw", "eth0", null)]
    public void A_virtual_MAC_keeps_its_address_and_device(string setting, string entry, string device, string? address)
    {
        var file = Instance(setting, entry, "MAC", 26);
        var vip = (IpResource)Read(file, file).Created().Groups[0].Resources[0];
        Assert.Equal(("eth0", device, address), (vip.Interface, vip.Device, vip.VirtualMac?.Address));
    }

    [Theory]
    [InlineData("routes", "203.0.113.0/24 via 198.51.100.1", "203.0.113.0/24 via 198.51.100.1")]
    [InlineData("routes", "0.0.0.0/0 gw 192.0.2.1 dev eth0 table 100 metric 5", "default via 192.0.2.1 dev eth0 metric 5 table 100")]
    [InlineData("routes", "src 192.0.2.100 to 10.0.0.1 dev eth1 table isp", "10.0.0.1/32 dev eth1 src 192.0.2.100 table isp")]
    [InlineData("routes", "blackhole 10.0.0.0/8", "blackhole 10.0.0.0/8")]
    [InlineData("routes", "default dev eth0 inet6", "::/0 dev eth0")]
    [InlineData("routes", "10.0.0.1/8 dev eth0", null)]
    [InlineData("routes", "local 10.0.0.0/8 dev lo", null)]
    [InlineData("rules", "from 192.0.2.100/24 fwmark 0x10 lookup 7", "from 192.0.2.0/24 fwmark 16 table 7 priority 16384")]
    [InlineData("rules", "not from 192.0.2.100 table 7", null)]
    [InlineData("rules", "from 192.0.2.100 dport 80 table 7", null)]
    public void A_route_or_rule_is_taken_whole_or_left_out_with_a_warning(string kind, string line, string? expected)
    {
        var report = Read(Instance($"virtual_{kind} {{;{line};}}"));
        Assert.Equal(expected, report.Created().Groups[0].Resources.Skip(1)
            .Select(resource => resource is RouteResource route ? RoutingText.Of(route) : RoutingText.Of((RuleResource)resource))
            .SingleOrDefault());
        Assert.Equal(expected is null, report.Warned().Contains(line, StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("fwmark 7")]
    [InlineData("192.0.2.7 80")]
    public void A_service_without_a_VIP_follows_the_group_and_gets_no_address(string listener)
    {
        var topology = Read(Instance() + Service(listener, "192.0.2.11 80")).Created();
        Assert.Equal("WEB", topology.VirtualServices[0].Group);
        Assert.Equal(["ip 192.0.2.100", "director director-WEB"], Assert.Single(topology.Groups)
            .Resources.Select(r => r.Identity), StringComparer.Ordinal);
    }

    [Fact]
    public void Different_real_servers_are_an_error_until_the_user_chooses()
    {
        var request =
            Request(Instance() + Service("192.0.2.100 80", "192.0.2.1 80"), Instance() + Service("192.0.2.100 80", "192.0.2.2 80"));
        var error = Assert.Single(Importer.Read(request).Lines, line => line.Outcome is ImportOutcome.Error);
        Assert.Contains("keepalived-lb1.conf line 12", error.Message, StringComparison.Ordinal);
        Assert.Equal(2, request.Answered(("servers.tcp-192.0.2.100-80", "all")).Created().VirtualServices[0].RealServers.Count);
        Assert.Equal("192.0.2.2", request.Answered(("servers.tcp-192.0.2.100-80", "lb2")).Created()
            .VirtualServices[0].RealServers.Single().Address);
    }

    [Theory]
    [InlineData("192.0.2.100/25", "", "192.0.2.100/25")]
    [InlineData("192.0.2.100/24;192.0.2.101", "", "192.0.2.101")]
    [InlineData("192.0.2.100/24", "lb_algo rr", "virtual_server 192.0.2.100 80 {")]
    public void Any_other_difference_between_the_files_is_a_warning(string vips, string setting, string warned) => Assert.Equal(
        warned,
        Assert.Single(Read(Instance() + Service("192.0.2.100 80", "192.0.2.1 80"),
            Instance(vip: vips) + Service("192.0.2.100 80", "192.0.2.1 80", setting)).Warned()));

    [Fact]
    public void The_sync_daemons_id_is_that_of_its_instance() => Assert.Equal(
        new SyncDaemon { Interface = "eth1", SyncId = 51 },
        Read(Instance("lvs_sync_daemon_interface eth1") + Service("192.0.2.100 80", "192.0.2.1 80")).Created()
            .Groups[0].Resources.OfType<DirectorResource>().Single().SyncDaemon);

    private static string Service(string listener, string server, string setting = "") =>
        $"virtual_server {listener} {{;protocol TCP;{setting};real_server {server} {{;}};}}";
}
