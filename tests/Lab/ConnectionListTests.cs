using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>The list of connections, read from a real kernel.</summary>
public sealed class ConnectionListTests : IAsyncLifetime
{
    private readonly Cluster _cluster = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(Cluster.Vip, "10.77.0.", false)]
    [InlineData(Cluster.Vip6, "fd77::", false)]
    [InlineData(Cluster.Vip, "10.77.0.", true)]
    public void It_names_the_server_that_answered_and_the_persistence_entry(string vip, string network, bool byMark)
    {
        var director = _cluster.Network["d1"];
        _cluster.Network["r1"].Serve(80);
        var service = Cluster.Service(Cluster.Real(1, network: network)) with { Address = vip, Persistence = new Persistence(60) };
        if (byMark)
        {
            director.Mark(7);
            service = service with { Address = null, Port = 0, Fwmark = 7 };
        }

        var topology = Cluster.Topology(service);
        _cluster.Begin(topology, "d1", "r1");
        Wait.Until(() => _cluster.Client.Ask(vip, 80, 1) is ["r1"], "the service answers");
        using var talk = _cluster.Client.Connect(vip, 80)!;
        var lister = new ConnectionLister("d1", director.Kernel.Ipvs, () => topology, TimeProvider.System);
        var command = new AgentCommand(Guid.Empty, ConnectionList.Verb) { Service = "web", Filter = new(RealServer: network + "3") };

        var listed = director.Do(() => lister.ListForMember(command)).Connections!.Connections;

        var own = Assert.Single(listed, one => one.Client.EndsWith($":{talk.Port}", StringComparison.Ordinal));
        Assert.Equal("ESTABLISHED", own.State);
        var expected = new[] { own.State, own.Client, own.Virtual, own.RealServer };
        var printed = director.Run("ipvsadm", "-Lnc").Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains(printed, words => words.Skip(2).SequenceEqual(expected, StringComparer.Ordinal));
        Assert.Contains(listed, one => one.Client.EndsWith(":0", StringComparison.Ordinal));
    }
}
