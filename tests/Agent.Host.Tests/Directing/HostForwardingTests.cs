using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>How long a host keeps what a removed real server needs. The lab judges the same from a client.</summary>
public sealed class HostForwardingTests : IDisposable
{
    private const int DrainSeconds = 100;

    private static readonly int End = DrainSeconds + (int)RecentRemovals.RolloutMargin.TotalSeconds;
    private static readonly RealServer Own = new() { Address = "192.0.2.11" };
    private static readonly RealServer Other = new() { Address = "192.0.2.12" };

    private readonly MemoryKernel _kernel = new(TimeProvider.System,
        new Link(1, "lo", PhysicalAddress.None, true, true, true),
        new Link(2, "eth0", PhysicalAddress.Parse("020000000001"), true, true, false));

    private readonly HostForwarding _host;
    private NodeRole _role = NodeRole.RealServer;

    public HostForwardingTests()
    {
        _kernel.Addresses.Set(new InterfaceAddress("eth0", IPAddress.Parse(Own.Address), 24), lifetime: null);
        _host = new HostForwarding("self", _kernel, new ForwardingKeeper(_kernel, new DirectorMemory(path: null)));
    }

    private bool HasVip => _kernel.Addresses.List().Any(one => one.Interface == "lo");

    private bool HasGateway => _kernel.Routes.List().Any(route => route.Gateway is not null);

    private bool IsPrepared => HasVip || HasGateway;

    [Theory]
    [InlineData(ForwardingMethod.Gate)]
    [InlineData(ForwardingMethod.Masq)]
    public void A_removed_server_stays_prepared_for_its_drain_whatever_later_revisions_change(ForwardingMethod forwarding)
    {
        Follow(second: 0, Service(Own with { Forwarding = forwarding }, Other));
        Follow(second: 0, Service(Other));
        Follow(second: 50, Service(Other) with { Name = "renamed" });

        PassTo(End - 1);
        Assert.True(IsPrepared);
        PassTo(End);
        Assert.False(IsPrepared);
    }

    [Fact]
    public void A_server_that_returns_and_is_removed_again_gets_a_whole_drain()
    {
        foreach (var second in (int[])[0, 50])
        {
            Follow(second, Service(Own, Other));
            Follow(second, Service(Other));
        }

        PassTo(End);
        Assert.True(IsPrepared);
    }

    [Fact]
    public void A_longer_drain_time_applies_to_a_drain_that_is_under_way()
    {
        Follow(second: 0, Service(Own, Other));
        Follow(second: 0, Service(Other));
        Follow(second: 50, Service(Other) with { DrainSeconds = DrainSeconds + 1 });

        PassTo(End);
        Assert.True(IsPrepared);
    }

    [Theory]
    [InlineData(ForwardingMethod.Masq, ForwardingMethod.Gate)]
    [InlineData(ForwardingMethod.Gate, ForwardingMethod.Masq)]
    public void A_removed_server_gives_way_to_the_declared_one_on_the_same_host(ForwardingMethod before, ForwardingMethod after)
    {
        Follow(second: 0, Service(Using(before)));
        Follow(second: 0, Service(Using(after)));

        Assert.Equal(after == ForwardingMethod.Gate, HasVip);
        Assert.Equal(after == ForwardingMethod.Masq, HasGateway);

        static RealServer Using(ForwardingMethod method) =>
            Own with { Forwarding = method, Port = method == ForwardingMethod.Masq ? 8080 : 80 };
    }

    [Fact]
    public void A_removed_service_has_no_drain()
    {
        Follow(second: 0, Service(Own, Other));
        Follow(second: 0, Service(Other));
        Follow(second: 1);

        Assert.False(IsPrepared);
    }

    [Fact]
    public void A_director_forwards_replies_until_its_last_NAT_server_is_drained()
    {
        _role = NodeRole.Director;
        Follow(second: 0, Service(Other with { Forwarding = ForwardingMethod.Masq }));
        Follow(second: 0, Service());

        Assert.Equal("1", _kernel.Settings.Read("net/ipv4/ip_forward"));
        PassTo(End);
        Assert.Equal("0", _kernel.Settings.Read("net/ipv4/ip_forward"));
    }

    [Fact]
    public void A_director_follows_its_address_to_another_interface()
    {
        _role = NodeRole.Director;
        Follow(second: 0, Service(Other));
        var address = new InterfaceAddress("eth0", IPAddress.Parse(Own.Address), 24);

        _kernel.Addresses.Remove(address);
        _kernel.SetLink(new Link(3, "ens3", PhysicalAddress.Parse("020000000001"), true, true, false));
        _kernel.Addresses.Set(address with { Interface = "ens3" }, lifetime: null);
        _kernel.Settings.Write("net/ipv4/conf/ens3/send_redirects", "1");
        PassTo(second: 1);

        Assert.Equal("0", _kernel.Settings.Read("net/ipv4/conf/ens3/send_redirects"));
    }

    public void Dispose() => _kernel.Dispose();

    private static Instant At(int second) => new(TimeSpan.FromSeconds(second).Ticks);

    private static VirtualService Service(params RealServer[] servers) =>
        new() { Name = "web", Group = "g", Address = "192.0.2.1", Port = 80, DrainSeconds = DrainSeconds, RealServers = servers };

    private void Follow(int second, params VirtualService[] services)
    {
        Resource[] resources = [new IpResource { Name = "ip", Address = "192.0.2.1" }, new DirectorResource { Name = "d" }];
        ClusterTopology topology = new()
        {
            Name = "t",
            Nodes = [new() { Name = "lb", Roles = [NodeRole.Director] }, new() { Name = "self", Roles = [_role] }],
            Groups = [new() { Name = "g", Resources = resources }],
            VirtualServices = services,
        };
        _host.Follow(topology, new DeclaredServices(topology), At(second));
        PassTo(second);
    }

    private void PassTo(int second)
    {
        _host.EndDrains(At(second));
        _host.Keep();
    }
}
