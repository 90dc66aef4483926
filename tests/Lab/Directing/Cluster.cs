using System.Diagnostics;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests.Directing;

/// <summary>Directors d1 and d2, real servers r1 and r2 and a client on two networks, 10.77.0.0/24 and 10.77.1.0/24, fd77::/64 and fd77:1::/64.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    public const string Vip = "10.77.0.50";
    public const string Vip6 = "fd77::50";

    private static readonly string[] Names = ["d1", "d2", "r1", "r2", "client"];

    private readonly string _folder = Directory.CreateTempSubdirectory("cplab-").FullName;
    private readonly Dictionary<string, DirectorRun> _agents = new(StringComparer.Ordinal);

    public LabNetwork Network { get; } = new([.. Names.Select((n, i) => (n, new[] { $"10.77.0.{i + 1}/24", $"fd77::{i + 1}/64" }, new[] { $"10.77.1.{i + 1}/24", $"fd77:1::{i + 1}/64" }))]);

    public DirectorRun this[string node] => _agents[node];

    public LabHost Client => Network["client"];

    public static RealServer Real(int number, ForwardingMethod forwarding = ForwardingMethod.Gate, string network = "10.77.0.") =>
        new() { Address = $"{network}{number + 2}", Forwarding = forwarding };

    /// <summary>A service on the usual address, port 80, round robin, without checks.</summary>
    public static VirtualService Service(params RealServer[] servers) =>
        new() { Name = "web", Group = DirectorRun.Group, Address = Vip, Port = 80, Scheduler = "rr", Check = new HealthCheck { Type = CheckType.On }, RealServers = servers };

    public static ClusterTopology Topology(VirtualService service, DirectorResource? director = null) => new()
    {
        Name = "lab",
        Nodes = [.. Names.SkipLast(1).Select(n => new Node { Name = n, Roles = [n[0] == 'd' ? NodeRole.Director : NodeRole.RealServer] })],
        Groups =
        [
            new Group
            {
                Name = DirectorRun.Group,
                Resources = [new IpResource { Name = "ip", Address = service.Address ?? Vip }, director ?? new DirectorResource { Name = "lvs" }],
            },
        ],
        VirtualServices = [service],
    };

    /// <summary>Starts agents where there are none, gives them the topology, and d1 the address.</summary>
    public void Begin(ClusterTopology topology, params string[] nodes)
    {
        foreach (var node in nodes)
            Start(node).Director.Follow(topology);
        this["d1"].Hold(topology.Groups[0].Resources.OfType<IpResource>().First().Address, held: true);
    }

    public DirectorRun Start(string node) => _agents.TryGetValue(node, out var agent) ? agent : _agents[node] = new DirectorRun(Network[node], Path.Combine(_folder, node));

    public async Task StopAsync(string node)
    {
        await _agents[node].DisposeAsync();
        _agents.Remove(node);
    }

    /// <summary>Waits until both real servers answer the client, and only the director answers ARP.</summary>
    public void AssertServed(string address = Vip, int port = 80)
    {
        Wait.Until(() => Client.Ask(address, port, 4).ToHashSet().SetEquals(["r1", "r2"]), $"both real servers answer for {address}");
        Assert.Equal([Network["d1"].Hardware], Client.WhoHas(address));
    }

    /// <summary>The self test of d1 comes to this, at the latest when the machine has time for it.</summary>
    public async Task AssertSelfTestAsync(bool ok, params string[] findings)
    {
        var began = Stopwatch.GetTimestamp();
        string said;
        bool met;
        do
        {
            var result = await Network["d1"].Do(() => this["d1"].Director.SelfTestAsync("web"));
            said = string.Join('\n', [result.Error ?? "", .. result.Findings ?? []]);
            met = result.Ok == ok && findings.All(f => said.Contains(f, StringComparison.Ordinal));
        }
        while (!met && Stopwatch.GetElapsedTime(began) < Wait.Patience);
        Assert.True(met, said);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var agent in _agents.Values)
            await agent.DisposeAsync();
        Network.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
