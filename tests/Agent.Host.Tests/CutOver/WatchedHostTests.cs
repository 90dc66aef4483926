using System.Net;
using System.Net.NetworkInformation;
using System.Text;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>What an observer makes of a host's addresses, table and files.</summary>
public sealed class WatchedHostTests : IDisposable
{
    private const string Conf = """
        vrrp_instance web {
            priority 100
            virtual_router_id 7
            authentication {
                auth_pass hunter2x
            }
            virtual_ipaddress {
                10.0.0.50/24
            }
        }
        virtual_server 10.0.0.50 80 {
            real_server 10.0.0.21 80 {
            }
            real_server 10.0.0.22 80 {
            }
        }
        """;

    private static readonly VirtualService Http = new()
    {
        Name = "http",
        Group = "web",
        Address = "10.0.0.50",
        Port = 80,
        RealServers = [new() { Address = "10.0.0.21" }, new() { Address = "10.0.0.22" }, new() { Address = "10.0.0.23" }],
    };

    private static readonly ClusterTopology Topology = new()
    {
        Name = "lab",
        Timing = new() { DeadtimeMs = 3_000 },
        Nodes = [AgentCluster.NodeOf(1), AgentCluster.NodeOf(2)],
        Groups =
        [
            new()
            {
                Name = "web",
                Resources =
                [
                    new IpResource { Name = "ip", Address = "10.0.0.50", PrefixLength = 24, Interface = "eth0" },
                    new DirectorResource { Name = "table" },
                ],
            },
        ],
        VirtualServices = [Http],
    };

    private readonly MemoryKernel _kernel = new(TimeProvider.System, Link(1, "lo") with { Loopback = true }, Link(2, "eth0"));

    [Fact]
    public void A_VIP_that_leaves_is_changing_until_a_failover_would_be_over()
    {
        var vips = new WatchedVips(_kernel);
        var vip = new InterfaceAddress("eth0", IPAddress.Parse("10.0.0.50"), 24);
        _kernel.Addresses.Set(vip, lifetime: null);
        Assert.Equal(GroupState.Started, At(0).Groups[0].State);
        Assert.Empty(At(8).Changing);

        // Pacemaker's IPaddr2 parks the VIP of a director that is also a real server there.
        _kernel.Addresses.Remove(vip);
        _kernel.Addresses.Set(vip with { Interface = "lo" }, lifetime: null);
        Assert.Equal(GroupState.Stopped, At(10).Groups[0].State);
        Assert.Equal(["web"], At(16).Changing);
        Assert.Empty(At(18).Changing);
        Assert.Equal(["10.0.0.50"], At(18).FormerAddresses);

        WatchReport At(int second) => vips.Read(Topology, new Instant(TimeSpan.FromSeconds(second).Ticks)).Watch;
    }

    [Fact]
    public void A_server_without_a_line_or_a_weight_is_down_and_the_table_stays()
    {
        var entry = IpvsCompiler.Compile(Http, (_, _) => true);
        var theirs = new IpvsTable([entry with { Destinations = [entry.Destinations[0], entry.Destinations[1] with { Weight = 0 }] }]);
        Assert.Empty(_kernel.Ipvs.Apply([.. IpvsDiff.Compute(new IpvsTable([]), theirs, new HashSet<IpvsServiceKey>())]));

        var (table, checks) = new WatchedTable("a", _kernel.Ipvs).Read(Topology, TimeProvider.System.GetUtcNow());

        Assert.Equal(("http", 2), (Assert.Single(table.Services).Name, table.Services[0].Destinations.Count));
        Assert.Equal([CheckState.Up, CheckState.Down, CheckState.Down], checks.Select(check => check.State));
        Assert.Equal(theirs.Services[0].Destinations, _kernel.Ipvs.Read().Table.Services[0].Destinations);
    }

    [Theory]
    [InlineData("priority 100", "priority 90", null)]
    [InlineData("instance web", "instance other", null)]
    [InlineData("priority 100", "advert_int 1.0", null)]
    [InlineData("hunter2x", "hunter2x-ignored", null)]
    [InlineData("priority 100", "@a advert_int 3", null)]
    [InlineData("priority 100", "@b advert_int 3", "advert_int (10.0.0.50) /etc/k.conf:2")]
    [InlineData("id 7", "id 8", "virtual_router_id (10.0.0.50) /etc/k.conf:3")]
    [InlineData("hunter2x", "hunter2y", "auth_pass (10.0.0.50) /etc/k.conf:5")]
    [InlineData("50/24", "50/24\n10.0.0.51/24", "virtual_ipaddress (virtual_router_id 7) /etc/k.conf:7")]
    [InlineData("10.0.0.22", "10.0.0.23", "real_server (10.0.0.50 80 TCP) /etc/k.conf:11")]
    public void Only_settings_that_must_be_equal_differ(string before, string after, string? expected)
    {
        var own = Settings("a", Conf).ToLookup(one => one.Name, one => one.Digest);
        var unequal = Settings("b", Conf.Replace(before, after)).Where(one => own[one.Name].Any(digest => digest != one.Digest));
        Assert.Equal(expected, unequal.Select(one => $"{one.Name} {one.Place}").SingleOrDefault());
    }

    [Fact]
    public void A_digest_cannot_be_computed_without_the_clusters_key() =>
        Assert.Empty(Settings("a", Conf).Intersect(Settings("a", Conf, secret: "other")));

    public void Dispose() => _kernel.Dispose();

    private static Link Link(int index, string name) =>
        new(index, name, new PhysicalAddress([2, 0, 0, 0, 0, (byte)index]), Up: true, Carrier: true, Loopback: false);

    private static List<FileSetting> Settings(string node, string text, string secret = "key") =>
        [.. new VrrpSettings(new(1, secret)).Of([new("/etc/k.conf", Encoding.UTF8.GetBytes(text))], node, ["a", "b"])];
}
