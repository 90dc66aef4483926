using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>
/// What a failed check or weight 0 costs the clients that a server already has. The checks use the second network, so a server can
/// miss them while it answers its clients.
/// </summary>
public sealed class LateCheckTests : IAsyncLifetime
{
    private static readonly string[] Reals = ["r1", "r2"];
    private static readonly HealthCheck Check = new() { IntervalMs = 1_000, TimeoutMs = 1_000 };
    private static readonly VirtualService Plain = Cluster.Service(Real("r1"), Real("r2"));
    private static readonly VirtualService Persistent = Plain with { Persistence = new Persistence(1_800) };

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
    public void A_late_check_stops_new_clients_and_only_a_lasting_failure_cuts_connections()
    {
        using var open = Begin(Plain);
        MissChecks(open.Server);
        Assert.All(_cluster.Client.Ask(Cluster.Vip, 80, 4), name => Assert.Equal(Other(open.Server), name));
        Assert.True(open.Goes("during the late check"));
        PassChecks(open.Server);
        Assert.True(open.Goes("after it"));

        MissChecks(open.Server);
        Wait.Until(() => WeightOf(open.Server) is null, "the server has left the table");
        Assert.False(open.Goes("after the lasting failure"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_persistent_client_stays_through_a_late_check_and_moves_when_the_failure_lasts(bool quiescent)
    {
        using var open = Begin(Persistent with { Quiescent = quiescent });
        MissChecks(open.Server);
        Assert.Equal(open.Server, NextServer());

        Wait.Until(() => NextServer() == Other(open.Server), "the client has moved");
        Assert.Equal(quiescent, open.Goes("after the lasting failure"));
    }

    [Fact]
    public void A_lasting_silence_cuts_no_connection_until_another_server_answers()
    {
        using var open = Begin(Plain);
        Array.ForEach(Reals, MissChecks);
        Wait.Until(() => _cluster["d1"].Director.Checks.All(check => check.FailuresInARow > 12), "the silence has lasted");
        Assert.All(Reals, real => Assert.Equal(0u, WeightOf(real)));
        Assert.True(open.Goes("during the silence"));

        PassChecks(Other(open.Server));
        Wait.Until(() => WeightOf(open.Server) is null, "the server has left the table");
    }

    [Fact]
    public void A_server_that_refuses_its_check_leaves_at_once()
    {
        using var open = Begin(Plain);
        _servers[open.Server].Dispose();
        Wait.Until(() => WeightOf(open.Server) != 1, "the server gets no new clients");
        Assert.Null(WeightOf(open.Server));
    }

    [Fact]
    public void Weight_0_lets_a_persistent_client_finish_and_a_drain_moves_it()
    {
        using var open = Begin(Persistent);
        var other = Other(open.Server);
        Follow(Persistent with { RealServers = [Real(open.Server) with { Weight = 0 }, Real(other)] });
        Wait.Until(() => WeightOf(open.Server) == 0, "the server has weight 0");
        Assert.Equal(open.Server, NextServer());

        Follow(Persistent with { RealServers = [Real(open.Server) with { Drain = true }, Real(other)] });
        Wait.Until(() => NextServer() == other, "the client has moved");
        Assert.True(open.Goes("during the drain"));

        Follow(Persistent with { RealServers = [Real(open.Server), Real(other) with { Weight = 0 }] });
        Wait.Until(() => WeightOf(other) == 0, "the other server has weight 0");
        Assert.Equal(other, NextServer());
    }

    [Fact]
    public void A_standby_director_with_weight_0_still_serves_its_persistent_client()
    {
        var standby = Cluster.Real(0);
        var director = new DirectorResource { Name = "lvs", SyncDaemon = new SyncDaemon { Interface = "eth1" } };
        _cluster.Network["d2"].Serve(80);
        _cluster.Begin(Cluster.Topology(Persistent with { RealServers = [standby] }, director), "d1", "d2");
        Wait.Until(() => NextServer() == "d2", "the standby serves");

        var finishing = Persistent with { RealServers = [standby with { Weight = 0 }, Real("r1")] };
        _cluster.Begin(Cluster.Topology(finishing, director), "d1", "d2", "r1");
        Wait.Until(() => WeightOf("r1") == 1 && _cluster["d2"].Row("web") is { Destinations.Count: 2 }, "both directors have the change");
        Assert.Equal("d2", NextServer());
    }

    private static RealServer Real(string name)
    {
        var number = Array.IndexOf(Reals, name) + 1;
        return Cluster.Real(number) with { Check = Check with { Address = Cluster.Real(number, network: "10.77.1.").Address } };
    }

    private static string Other(string name) => Reals.Single(real => real != name);

    /// <returns>A connection through the VIP.</returns>
    private Conversation Begin(VirtualService service)
    {
        _cluster.Begin(Cluster.Topology(service), ["d1", .. Reals]);
        Wait.Until(
            () => _cluster["d1"].Director.Checks is [{ State: CheckState.Up }, { State: CheckState.Up }]
                && Reals.All(real => WeightOf(real) == 1 && HasVip(real)),
            "director and real servers are set up");
        return _cluster.Client.Connect(Cluster.Vip, 80)!;

        bool HasVip(string real) => _cluster.Network[real].Kernel.Addresses.List().Any(one => one.Address.ToString() == Cluster.Vip);
    }

    private void Follow(VirtualService service) => _cluster["d1"].Director.Follow(Cluster.Topology(service));

    private void MissChecks(string server)
    {
        _cluster.Network[server].Run("ip", "route", "add", "blackhole", "10.77.1.1");
        Wait.Until(() => WeightOf(server) != 1, $"{server} gets no new clients");
    }

    private void PassChecks(string server)
    {
        _cluster.Network[server].Run("ip", "route", "del", "blackhole", "10.77.1.1");
        Wait.Until(() => WeightOf(server) == 1, $"{server} gets new clients again");
    }

    private string NextServer() => _cluster.Client.Ask(Cluster.Vip, 80, 1)[0];

    /// <summary>Null: the kernel's table lacks the server.</summary>
    private uint? WeightOf(string server) => _cluster.Network["d1"].Services().SelectMany(entry => entry.Destinations)
        .FirstOrDefault(d => d.Key.Address.ToString() == Real(server).Address)?.Weight;
}
