using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

public sealed class LoopbackPathTests
{
    private const string Setup = "pcs cluster setup shop n1 n2\npcs property set stonith-enabled=false\n"
        + "pcs resource create vip IPaddr2 ip=192.0.2.100 cidr_netmask=32 nic=";

    private const string Nodes = "node n1 n2\n";
    private const string Resources = "n1 192.0.2.100/32/lo\n";
    private const string Vrrp = "vrrp_instance WEB {\ninterface lo\nvirtual_router_id 51\nvirtual_ipaddress {\n192.0.2.100/32\n}\n}\n";

    private static readonly ClusterTopology Sound = Imports.Read(("ha.cf", Nodes + "bcast eth0\n"), ("haresources", Resources)).Created();

    [Theory]
    [InlineData("setup.sh", Setup + "lo\n")]
    [InlineData("setup.sh", Setup + "dummy0\n")]
    [InlineData("crm.txt", "node 1: n1\nnode 2: n2\nprimitive vip IPaddr2 params ip=192.0.2.100 cidr_netmask=32 nic=lo\n")]
    [InlineData("ha.cf", Nodes + "bcast lo\n", "haresources", Resources)]
    [InlineData("ha.cf", Nodes + "mcast lo 239.0.0.1 694 1 0\n", "haresources", Resources)]
    [InlineData("ha.cf", Nodes + "ucast lo 127.0.0.1\n", "haresources", Resources)]
    [InlineData("n1/keepalived.conf", Vrrp, "n2/keepalived.conf", Vrrp)]
    public void An_import_needs_addresses_when_no_interface_joins_the_nodes(params string[] namesAndTexts)
    {
        (string, string)[] files = [.. namesAndTexts.Chunk(2).Select(file => (file[0], file[1]))];

        var asked = Imports.Read(files);
        Assert.True(ImportText.HasErrors(asked));
        Assert.Equal(["address.n1", "address.n2"], asked.Questions.Where(q => q.Required).Select(q => q.Key));

        var topology = Imports.Answered(["address.n1=192.0.2.1", "address.n2=192.0.2.2"], files).Created();
        Assert.Equal(PathKind.Unicast, Assert.Single(topology.Paths).Kind);
    }

    [Fact]
    public void An_import_keeps_the_other_media()
    {
        var report = Imports.Read(("ha.cf", Nodes + "bcast lo eth1\n"), ("haresources", Resources));

        Assert.Equal("eth1", Assert.Single(report.Created().Paths).Interface);
        report.Differs("No heartbeats use lo");
    }

    [Fact]
    public void A_path_on_the_loopback_is_an_error_unless_the_stored_cluster_has_it()
    {
        var (path, renamed) = (Sound.Paths[0], new Dictionary<string, string>(StringComparer.Ordinal) { ["eth0"] = "lo" });
        ClusterTopology[] faulty =
        [
            Sound with { Paths = [path with { Interface = "lo" }] },
            Sound with { Paths = [path with { Interface = "lo", Kind = PathKind.Multicast, MulticastGroup = "239.0.0.1" }] },
            Sound with { Paths = [path with { Interface = null, Network = "127.0.0.1" }] },
            Sound with { Nodes = [Sound.Nodes[0], Sound.Nodes[1] with { Interfaces = renamed }] },
        ];

        Assert.All(faulty, topology =>
        {
            Assert.Equal("error", Severity(TopologyRules.CheckChange(topology, stored: null)));
            Assert.Equal("error", Severity(TopologyRules.CheckChange(topology, stored: Sound)));
            Assert.Equal("warning", Severity(TopologyRules.CheckChange(topology with { Description = "edited" }, stored: topology)));
            Assert.Equal("warning", Severity(TopologyRules.Check(topology)));
            var withAnother = topology with { Paths = [.. topology.Paths, path with { Name = "other", Interface = "eth9" }] };
            Assert.Equal("warning", Severity(TopologyRules.CheckChange(withAnother, stored: null)));
        });
        Assert.Null(Severity(TopologyRules.CheckChange(faulty[0] with { Nodes = [Sound.Nodes[0]] }, stored: null)));

        static string? Severity(IReadOnlyList<ValidationProblem> found) => found.SingleOrDefault(p => p.Code == "loopback-path")?.Severity;
    }
}
