using System.Diagnostics;
using ClusterPortal.Lab.Tests.Pair;
using Xunit.Abstractions;
using static ClusterPortal.Lab.Tests.Pair.PairNetwork;

namespace ClusterPortal.Lab.Tests;

/// <summary>lvs-dr-pair with real agents, the timing of its ha.cf, and clients that stay.</summary>
[Trait("Proof", "long")]
public sealed class ExistingClientPairTests : IDisposable
{
    private readonly ITestOutputHelper _output;
    private readonly PairNetwork _network = new();
    private readonly PairAgents _agents;
    private readonly PairClients _clients;

    public ExistingClientPairTests(ITestOutputHelper output)
    {
        _output = output;
        foreach (var server in Servers)
            PairClients.Serve(_network.Hosts[server]);
        _clients = new PairClients(_network);
        _agents = new PairAgents(_network, PairClients.Extend(PairAgents.Unchanged));
    }

    [Fact]
    public void Clients_are_served_across_a_dead_real_server_a_power_loss_and_a_failback()
    {
        WaitUntilWhole();
        _clients.Connect(40);
        Lose("web1");
        PowerOn("web1");
        // The least-connection scheduler now sends every new client to web1.
        _agents.Until(() => _agents.HaveAllVotes && _network.Answering() == "web1", "web1 is back");
        _agents.Until(() => _clients.AreKnownTo(_network.Hosts[Backup]), "the backup knows the connections");
        Lose(Master);
        FailBack();
    }

    public void Dispose()
    {
        _agents.Dispose();
        _clients.Dispose();
        _network.Dispose();
    }

    private void WaitUntilWhole()
    {
        _agents.WaitUntilWhole();
        _agents.Until(() => !_agents.Status(Backup).Contains(" settling", StringComparison.Ordinal), "the backup is ready");
    }

    private List<string> WaitUntilAllAreServed()
    {
        List<string> servers = [];
        _agents.Until(() => !(servers = _clients.Servers()).Contains("nobody"),
            () => $"every persistent client and flow is answered: {string.Join(' ', servers)}\n{Flows(Master)}\n{Flows(Backup)}");
        return servers;
    }

    private string Flows(string director) => $"{director}:\n" + string.Join('\n',
        _network.Hosts[director].Do(_network.Hosts[director].Kernel.Ipvs.Connections).Where(c => c.Protocol != "TCP"));

    private void Lose(string node)
    {
        var before = WaitUntilAllAreServed();
        Assert.Contains(node, before, StringComparer.Ordinal);
        var clock = Stopwatch.StartNew();
        _agents.PowerOff(node);
        var after = WaitUntilAllAreServed();
        var took = clock.Elapsed;
        _clients.Forget(node);
        var (moved, broken) = (before.Zip(after).Count(p => p.First != node && p.First != p.Second), _clients.BrokenConnections());
        _output.WriteLine($"{node} off: its {before.Count(s => s == node)} of {before.Count} persistent clients and flows were served "
            + $"elsewhere within {took.TotalSeconds:0.0} s; {moved} others moved; {broken} of {_clients.Connections} connections broke.");
        Assert.Equal((0, 0), (moved, broken));
    }

    private void PowerOn(string node)
    {
        _network.Reboot(node);
        PairClients.Serve(_network.Hosts[node]);
        _agents.Start(node);
    }

    private void FailBack()
    {
        _clients.Connect(40);
        var before = WaitUntilAllAreServed();
        var waits = new SortedSet<string>(StringComparer.Ordinal);
        var clock = Stopwatch.StartNew();
        PowerOn(Master);
        _agents.Until(
            () =>
            {
                var lines = _agents.Status(Master).Split('\n');
                waits.UnionWith(lines.Where(line => line.Contains("waiting for", StringComparison.Ordinal)));
                return lines.Any(line => line.Contains(" started", StringComparison.Ordinal)
                    && !line.Contains(Backup, StringComparison.Ordinal));
            },
            "the group is back");
        var took = clock.Elapsed;
        _agents.Until(() => _agents.HaveAllVotes && _network.Answering().Contains(Master, StringComparison.Ordinal), "the master serves");
        var (moved, broken) = (before.Zip(WaitUntilAllAreServed()).Count(p => p.First != p.Second), _clients.BrokenConnections());
        _output.WriteLine($"failback {took.TotalSeconds:0.0} s after the boot: {moved} of {before.Count} persistent clients and flows "
            + $"moved; {broken} of {_clients.Connections} idle connections broke. The status said:\n{string.Join('\n', waits)}");
        Assert.Equal([_network.Hosts[Master].Hardware], _network.Hosts["client"].WhoHas(Vip));
        Assert.Equal((0, 0), (moved, broken));
    }
}
