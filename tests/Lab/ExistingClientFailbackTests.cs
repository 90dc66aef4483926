using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>A director that starts after the connections did, which the kernel's sync daemons alone leave without them.</summary>
public sealed class ExistingClientFailbackTests : IAsyncLifetime
{
    private readonly Cluster _cluster = new();
    private readonly List<Conversation> _talks = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _talks.ForEach(talk => talk.Dispose());
        await _cluster.DisposeAsync();
    }

    [Fact]
    public void A_late_director_that_serves_gets_idle_connections_and_persistent_clients() => AssertMove("persistence");

    /// <summary>Run by <c>./portal test ExistingClient</c>.</summary>
    [Theory]
    [InlineData("many")]
    [InlineData("tunnel")]
    [InlineData("masquerading")]
    [InlineData("ipv6")]
    [InlineData("firewall mark")]
    [Trait("Proof", "long")]
    public void A_late_director_gets_the_connections_of_every_way_of_forwarding(string way) => AssertMove(way);

    private static VirtualService Service(string way) => way switch
    {
        "persistence" => Cluster.Service(Cluster.Real(0), Cluster.Real(1)) with { Persistence = new Persistence(600) },
        "tunnel" => Inner(ForwardingMethod.Ipip),
        "masquerading" => Inner(ForwardingMethod.Masq),
        "ipv6" => Cluster.Service(Cluster.Real(1, network: "fd77::"), Cluster.Real(2, network: "fd77::")) with { Address = Cluster.Vip6 },
        "firewall mark" => Service("") with { Address = null, Port = 0, Fwmark = 7, Persistence = new Persistence(600) },
        _ => Cluster.Service(Cluster.Real(1), Cluster.Real(2)),
    };

    private static VirtualService Inner(ForwardingMethod method) =>
        Cluster.Service(Cluster.Real(1, method, "10.77.1."), Cluster.Real(2, method, "10.77.1."));

    private void AssertMove(string way)
    {
        var service = Service(way);
        var vip = service.Address ?? Cluster.Vip;
        var sync = new SyncDaemon { Interface = "eth1", SyncId = 7, Group = way == "ipv6" ? "ff02::81" : null };
        var topology = Cluster.Topology(service, new DirectorResource { Name = "lvs", SyncDaemon = sync });
        List<(string Address, string On)> addresses = [(vip, "eth0")];
        if (way == "masquerading")
        {
            addresses.Add(("10.77.1.50", "eth1"));
            var group = topology.Groups[0];
            var inner = new IpResource { Name = "inner", Address = "10.77.1.50" };
            topology = topology with { Groups = [group with { Resources = [.. group.Resources, inner] }] };
            foreach (var real in (string[])["r1", "r2"])
                Tool.Ip(_cluster.Network[real].Namespace, ["link set eth0 down"]);
        }

        foreach (var director in service.Fwmark is null ? [] : (string[])["d1", "d2"])
            _cluster.Network[director].Mark(7);
        foreach (var node in (string[])["d2", "r1", "r2"])
            _cluster.Network[node].Serve(80);

        // d2 is not there yet, so its server takes no clients.
        var early = way == "persistence" ? service with { RealServers = [Cluster.Real(1)] } : service;
        _cluster.Begin(topology with { VirtualServices = [early] }, "d1", "r1", "r2");
        addresses.ForEach(a => _cluster["d1"].Hold(a.Address, held: true, a.On));
        Wait.Until(() => _cluster.Client.Ask(vip, 80, 2).All(name => name[0] == 'r'), "the real servers answer");
        // Whatever the kernel's daemon would still send of them must not count.
        _cluster.Network["d1"].Run("sh", "-c", "echo 1000 0 >/proc/sys/net/ipv4/vs/sync_threshold");
        var idle = Open(vip, way == "many" ? 2_000 : 10);

        _cluster["d1"].Director.Follow(topology);
        var late = _cluster.Start("d2").Director;
        Assert.NotNull(late.FailbackWaitsFor(DirectorRun.Group));
        late.Follow(topology);
        Wait.Until(() => late.FailbackWaitsFor(DirectorRun.Group) is null, "d2 is ready");
        AssertKnown(idle);

        var newest = Open(vip, 10);
        addresses.ForEach(a => _cluster["d1"].Hold(a.Address, held: false, a.On));
        Assert.True(_cluster["d1"].Director.HandOver(DirectorRun.Group, () => { }));
        AssertKnown(newest);
        addresses.ForEach(a => _cluster["d2"].Hold(a.Address, held: true, a.On));
        Wait.Until(() => _cluster.Network["d2"].Kernel.Ipvs.SyncDaemons() is [{ State: IpvsSyncState.Master }], "d2 directs");

        Assert.DoesNotContain(_talks, talk => !talk.Goes("after"));
        if (service.Persistence is not null)
            Assert.All(_cluster.Client.Ask(vip, 80, 2), name => Assert.Equal(idle[0].Server, name));
    }

    private List<Conversation> Open(string vip, int count)
    {
        var talks = Enumerable.Range(0, count).Select(_ => _cluster.Client.Connect(vip, 80)!).ToList();
        _talks.AddRange(talks);
        return talks;
    }

    private void AssertKnown(List<Conversation> talks) => Wait.Until(
        () => _cluster.Network["d2"].Do(_cluster.Network["d2"].Kernel.Ipvs.Connections).Select(c => c.Client.Port).ToHashSet()
            .IsSupersetOf(talks.Select(talk => talk.Port)),
        "d2 knows the connections");
}
