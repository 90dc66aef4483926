using System.Net;
using System.Net.Sockets;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>d1 lives through a history of changes, and d2 starts with an empty table. Both must pick the same real servers.</summary>
public sealed class MaglevTests : IAsyncLifetime
{
    private const int Flows = 2_000;

    private readonly Cluster _cluster = new();
    private int _firstPort = 2_000;

    public Task InitializeAsync()
    {
        foreach (var director in (string[])["d1", "d2"])
            _cluster.Network[director].Run("ip", "address", "add", Cluster.Vip, "dev", "lo");
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Connections_survive_a_drain_and_a_move_to_a_rebooted_director()
    {
        var service = Service(IpvsProtocol.Tcp, [Cluster.Real(1), Cluster.Real(2), Cluster.Real(7)]);
        foreach (var real in (string[])["r1", "r2"])
        {
            _cluster.Network[real].Serve(80);
            _cluster.Network[real].Run("ip", "address", "add", Cluster.Vip, "dev", "lo");
        }

        Follow("d1", service);
        Follow("d1", service = service with { RealServers = [Cluster.Real(1), Cluster.Real(2), Cluster.Real(7) with { Weight = 0 }] });
        await RebootAsync(service);
        Route("d1");
        var talks = Enumerable.Range(0, 90).Select(_ => _cluster.Client.Connect(Cluster.Vip, 80)!).ToList();
        Route("d2");
        Assert.Equal(0, talks.Count(talk => !talk.Goes("moved")));
        Follow("d2", service with { RealServers = [Cluster.Real(1) with { Drain = true }, .. service.RealServers.Skip(1)] });
        Assert.Equal(0, talks.Count(talk => !talk.Goes("drained")));
        Assert.Equal("1", _cluster.Network["d2"].Run("cat", "/proc/sys/net/ipv4/vs/expire_nodest_conn").Trim());
        talks.ForEach(talk => talk.Dispose());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Suite", "soak")]
    public async Task Any_history_gives_the_table_of_a_new_director_and_keeps_the_flows(int seed)
    {
        var random = new Random(seed);
        var steady = Cluster.Real(30) with { Weight = 3 };
        var kept = new List<KeyValuePair<int, IPAddress>>();
        for (var round = 0; round < 8; round++)
        {
            RealServer[] servers = [steady, .. Enumerable.Range(10, 12).Where(_ => random.Next(6) > 0).Select(n => Draw(n, random))];
            random.Shuffle(servers);
            var service = Service(IpvsProtocol.Udp, servers);
            if (round % 3 == 2)
            {
                await _cluster.StopAsync("d1");
                _cluster.Network["d1"].Run("sh", "-c", "ipvsadm -Sn | sed -n 's/^-a\\(.*\\)-w 0/-e\\1-w 9\\n-e\\1-w 0/p' | ipvsadm -R");
            }

            Follow("d1", service);
            await RebootAsync(service);
            // A director may wait for the kernel's expiry before it puts its servers in order.
            Wait.Until(() => Serving("d1").SequenceEqual(Serving("d2")), "both list the servers in one order");
            _firstPort += Flows;
            var (old, fresh) = (Schedule("d1"), Schedule("d2"));
            Assert.Equal(0, Enumerable.Range(_firstPort, Flows).Count(port => !old[port].Equals(fresh[port])));
            Assert.Empty(kept.Except(old));
            kept = [.. old.Where(flow => flow.Key >= _firstPort && flow.Value.ToString() == steady.Address)];
            Assert.NotEmpty(kept);
        }
    }

    private static RealServer Draw(int number, Random random) => Cluster.Real(number) with
    {
        Weight = random.GetItems([0, 1, 2, 5, 40], 1)[0],
        Drain = random.Next(6) == 0,
        Check = random.Next(6) == 0 ? new HealthCheck { Type = CheckType.Off } : null,
    };

    private static VirtualService Service(IpvsProtocol protocol, RealServer[] servers) =>
        Cluster.Service(servers) with { Protocol = protocol, Scheduler = "mh", SchedulerFlags = ["mh-port"], DrainSeconds = 300 };

    private void Follow(string node, VirtualService service)
    {
        var (topology, agent) = (Cluster.Topology(service), _cluster.Start(node));
        var clones = topology.Groups[0].Resources.Select(resource => resource with { OnEveryMember = true });
        agent.Director.Follow(topology with { Groups = [topology.Groups[0] with { Resources = [.. clones] }] });
        var wanted = IpvsCompiler.Compile(service, (_, _) => true).Destinations.Where(d => d.Weight > 0)
            .Select(d => (IpvsCompiler.Endpoint(d.Key), d.Weight)).ToHashSet();
        Wait.Until(() => wanted.SetEquals(agent.Row("web")?.Destinations.Where(d => d.Weight > 0).Select(d => (d.Remote, d.Weight)) ?? []));
    }

    private async Task RebootAsync(VirtualService service)
    {
        _cluster.Start("d2");
        await _cluster.StopAsync("d2");
        _cluster.Network["d2"].Kernel.Ipvs.Flush();
        Follow("d2", service);
    }

    private IEnumerable<IpvsDestination> Serving(string node) =>
        _cluster.Network[node].Services()[0].Destinations.Where(server => server.Weight > 0);

    private void Route(string director) => _cluster.Client.Run("ip", "route", "replace", Cluster.Vip, "via", $"10.77.0.{director[1]}");

    /// <summary>Sends new flows through a director. Answers the real servers of all its flows, by the client's port.</summary>
    private Dictionary<int, IPAddress> Schedule(string director)
    {
        Route(director);
        var (host, flows) = (_cluster.Network[director], new Dictionary<int, IPAddress>());
        Wait.Until(() =>
        {
            flows = host.Do(host.Kernel.Ipvs.Connections).ToDictionary(flow => flow.Client.Port, flow => flow.Destination.Address);
            return _cluster.Client.Do(() => Enumerable.Range(_firstPort, Flows).Except(flows.Keys).Sum(Send)) == 0;
        }, "every flow is scheduled");
        return flows;

        static int Send(int port)
        {
            using var client = new UdpClient(port);
            return client.Send([1], new IPEndPoint(IPAddress.Parse(Cluster.Vip), 80));
        }
    }
}
