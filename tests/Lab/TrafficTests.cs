using System.Net;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>Real packets by every way that IPVS forwards them. Agents on director and real servers set all that the ways need; the tests set nothing.</summary>
public sealed class TrafficTests : IAsyncLifetime
{
    private static readonly string[] Reals = ["r1", "r2"];

    private readonly Cluster _cluster = new();

    public Task InitializeAsync()
    {
        _cluster.Network["r1"].Serve(80);
        _cluster.Network["r2"].Serve(80);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Each_forwarding_method_reaches_both_real_servers_and_is_found_so_by_the_self_test()
    {
        await TryAsync(Cluster.Service(Cluster.Real(1), Cluster.Real(2)));
        await TryAsync(Cluster.Service(Tunnelled(1, new Tunnel()), Tunnelled(2, new Tunnel())));
        await TryAsync(Cluster.Service(Tunnelled(1, new Tunnel(IpvsTunnelType.Gre)), Tunnelled(2, new Tunnel(IpvsTunnelType.Gue, 6080, IpvsTunnelChecksum.Checksum))));
        await TryAsync(Cluster.Service(Cluster.Real(1, network: "fd77::"), Cluster.Real(2, network: "fd77::")) with { Address = Cluster.Vip6 });
    }

    [Fact]
    public async Task Masquerading_brings_the_answers_back_through_the_director()
    {
        // The real servers know the inner network alone, and a way out of it that does not lead through the director.
        foreach (var real in Reals)
            Tool.Ip(_cluster.Network[real].Namespace, ["link set eth0 down", "route add default via 10.77.1.99"]);
        var service = Cluster.Service(Cluster.Real(1, ForwardingMethod.Masq, "10.77.1."), Cluster.Real(2, ForwardingMethod.Masq, "10.77.1."));
        var topology = Cluster.Topology(service);
        var group = topology.Groups[0];
        topology = topology with { Groups = [group with { Resources = [.. group.Resources, new IpResource { Name = "inner", Address = "10.77.1.50" }] }] };
        _cluster.Begin(topology, "d1", "r1", "r2");
        _cluster["d1"].Hold("10.77.1.50", held: true, on: "eth1");
        _cluster.AssertServed();
        await AssertSelfTestAsync(service);
        foreach (var real in Reals)
            _cluster[real].Director.Follow(topology with { VirtualServices = [] });
        Wait.Until(() => Reals.All(r => _cluster.Network[r].Run("ip", "route", "show", "default").StartsWith("default via 10.77.1.99 ", StringComparison.Ordinal)), "both have their way out again");
    }

    [Fact]
    public void A_firewall_mark_a_persistent_client_and_single_packets()
    {
        _cluster.Network["d1"].Mark(7);
        var marked = Cluster.Service(Cluster.Real(1), Cluster.Real(2)) with { Address = null, Port = 0, Fwmark = 7 };
        _cluster.Begin(Cluster.Topology(marked), "d1", "r1", "r2");
        _cluster.AssertServed();

        _cluster.Begin(Cluster.Topology(marked with { Persistence = new Persistence(60) }), "d1");
        Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 6).Distinct().Count() == 1, "one client keeps one server");

        _cluster.Begin(Cluster.Topology(marked with { OnePacket = true }), "d1");
        foreach (var real in Reals)
            _cluster.Network[real].ServeDatagrams(IPAddress.Parse(Cluster.Vip), 5353);
        Wait.Until(() => _cluster.Client.AskByDatagram(Cluster.Vip, 5353, 4).ToHashSet().SetEquals(["r1", "r2"]), "packets of one socket go to both servers");
    }

    private static readonly Comparer<IpvsDestination> ByAddress = Comparer<IpvsDestination>.Create((a, b) => string.CompareOrdinal(a.Key.ToString(), b.Key.ToString()));

    private static RealServer Tunnelled(int number, Tunnel tunnel) => Cluster.Real(number, ForwardingMethod.Ipip, "10.77.1.") with { Tunnel = tunnel };

    private async Task TryAsync(VirtualService service)
    {
        service = service with { DrainSeconds = 1 }; // the servers of the way before leave soon
        _cluster.Begin(Cluster.Topology(service), "d1", "r1", "r2");
        var wanted = IpvsCompiler.Compile(service, (_, _) => true);
        Wait.Until(() => _cluster.Network["d1"].Kernel.Ipvs.Read().Table.Services.Any(s => s.Service == wanted.Service && s.Destinations.Order(ByAddress).SequenceEqual(wanted.Destinations)), "the table is as declared");
        _cluster.AssertServed(service.Address!);
        await AssertSelfTestAsync(service);
    }

    private Task AssertSelfTestAsync(VirtualService service) =>
        _cluster.AssertSelfTestAsync(ok: true, ["Only this node answers", .. service.RealServers.Select(r => IpvsCompiler.ServerName(service, r) + " answers requests")]);
}
