using System.Diagnostics;
using System.Net;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Lab.Tests;

/// <summary>Each way in which a real server leaves, judged from a client that was already using it.</summary>
public sealed class ExistingClientTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int UdpPort = 5353;

    private static readonly string[] Reals = ["r1", "r2"];
    private static readonly HealthCheck Check = new() { Transport = CheckTransport.Tcp, Port = 80, IntervalMs = 200, TimeoutMs = 20_000 };

    private readonly Cluster _cluster = new();
    private readonly Dictionary<string, NamedServer> _servers = new(StringComparer.Ordinal);

    public Task InitializeAsync()
    {
        foreach (var real in Reals)
            _servers[real] = _cluster.Network[real].Do(() => new NamedServer(real, 80));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var server in _servers.Values)
            server.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public void A_udp_flow_leaves_a_failed_quiescent_server() => AssertFlowLeaves("quiescent", mark: false);

    /// <summary>Run by <c>./portal test ExistingClient</c>.</summary>
    [Theory]
    [InlineData("failed", false)]
    [InlineData("drained", false)]
    [InlineData("removed", false)]
    [InlineData("quiescent", true)]
    [InlineData("drained", true)]
    [Trait("Proof", "long")]
    public void A_udp_flow_leaves_its_server(string how, bool mark) => AssertFlowLeaves(how, mark);

    [Fact]
    public void A_udp_flow_leaves_a_server_that_a_serving_standby_removed_before_the_owner()
    {
        var service = Cluster.Service(Cluster.Real(1)) with { Protocol = IpvsProtocol.Udp, Port = UdpPort };
        var failed = service with { RealServers = [Cluster.Real(0), Cluster.Real(1) with { Check = new() { Type = CheckType.Off } }] };
        var director = new DirectorResource { Name = "lvs", SyncDaemon = new SyncDaemon { Interface = "eth1" } };
        var standby = _cluster.Network["d2"];
        _cluster.Begin(Cluster.Topology(service, director), "d1", "r1");
        _cluster.Start("d2").Director.Follow(Cluster.Topology(failed, director));
        foreach (var host in (LabHost[])[standby, _cluster.Network["r1"]])
        {
            Wait.Until(() => host.Kernel.Addresses.List().Any(a => a.Address.ToString() == Cluster.Vip), $"{host.Name} has the VIP");
            host.ServeDatagrams(IPAddress.Parse(Cluster.Vip), UdpPort);
        }

        using var flow = new DatagramFlow(_cluster.Client, Cluster.Vip, UdpPort);
        Wait.Until(
            () => flow.Ask() == "r1"
                && standby.Do(standby.Kernel.Ipvs.Connections).Any(c => c.Destination.Address.ToString() == Cluster.Real(1).Address),
            "the standby knows the flow");

        _cluster["d1"].Director.Follow(Cluster.Topology(failed, director));
        Wait.Until(() => flow.Ask() == "d2", "the flow has left r1");
    }

    [Fact]
    public void A_persistent_client_leaves_a_removed_server_whose_connections_go_on_until_it_fails()
    {
        var service = Service() with { Persistence = new Persistence(1_800) };
        Begin(service);
        using var established = _cluster.Client.Connect(Cluster.Vip, 80)!;
        var (first, other) = (established.Server, Other(established.Server));

        Follow(service with { RealServers = [Real(other)] });
        Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 1) is [var name] && name == other, "new connections go elsewhere");
        Assert.True(established.Goes("still here"));

        _servers[first].Dispose();
        Wait.Until(() => Table().Destinations.Count == 1, "the failed server has left before its drain time");
    }

    [Fact]
    public void Hash_schedulers_refuse_nobody_while_a_server_has_weight_0()
    {
        var service = Service() with { Quiescent = true };
        Begin(service);
        _servers["r1"].Dispose();
        foreach (var scheduler in (string[])["sh", "mh"])
        {
            Follow(service with { Scheduler = scheduler, SchedulerFlags = [scheduler + "-port"] });
            Wait.Until(
                () => Table() is { Destinations.Count: 2 } t && t.Service.Scheduler == scheduler
                    && t.Destinations.All(d => (d.Weight == 0) == (d.Key.Address.ToString() == Real("r1").Address)),
                "only r1 is out");
            Assert.All(_cluster.Client.Ask(Cluster.Vip, 80, 24), name => Assert.Equal("r2", name));
        }
    }

    private static VirtualService Service() => Cluster.Service(Real("r1"), Real("r2"));

    /// <summary>Checked over the second network: a firewall mark on all of the first would balance the replies to the checks.</summary>
    private static RealServer Real(string name)
    {
        var number = Array.IndexOf(Reals, name) + 1;
        return Cluster.Real(number) with { Check = Check with { Address = Cluster.Real(number, network: "10.77.1.").Address } };
    }

    private static string Other(string name) => Reals.Single(real => real != name);

    private void AssertFlowLeaves(string how, bool mark)
    {
        var service = Service() with { Quiescent = how == "quiescent" };
        service = mark ? service with { Address = null, Port = 0, Fwmark = 7 }
            : service with { Protocol = IpvsProtocol.Udp, Port = UdpPort };
        if (mark)
            _cluster.Network["d1"].Mark(7);
        Begin(service);
        foreach (var real in Reals)
            _cluster.Network[real].ServeDatagrams(IPAddress.Parse(Cluster.Vip), UdpPort);
        using var flow = new DatagramFlow(_cluster.Client, Cluster.Vip, UdpPort);
        var first = flow.Server();
        var other = Other(first);

        var clock = Stopwatch.StartNew();
        if (how is "failed" or "quiescent")
            _servers[first].Dispose();
        else
            Follow(service with { RealServers = how == "removed" ? [Real(other)] : [Real(first) with { Drain = true }, Real(other)] });
        Wait.Until(() => flow.Ask() == other, $"the flow has left {first}");
        output.WriteLine($"The flow left the {how} server after {clock.Elapsed.TotalSeconds:0.0} s.");
        if (service.Quiescent)
            Wait.Until(() => Table().Destinations.Any(d => d.Weight == 0), "the server is back with weight 0");
    }

    private void Begin(VirtualService service)
    {
        _cluster.Begin(Cluster.Topology(service), ["d1", .. Reals]);
        Wait.Until(
            () => _cluster["d1"].Row("web") is { Destinations.Count: 2 }
                && Reals.All(r => _cluster.Network[r].Kernel.Addresses.List().Any(a => a.Address.ToString() == Cluster.Vip)),
            "director and real servers are set up");
    }

    private void Follow(VirtualService service)
    {
        foreach (var node in Reals.Append("d1"))
            _cluster[node].Director.Follow(Cluster.Topology(service));
    }

    private IpvsServiceEntry Table() => _cluster.Network["d1"].Services().Single();
}
