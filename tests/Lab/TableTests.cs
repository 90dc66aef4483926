using System.Net;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>The kernel's table between the director, people with ipvsadm, and time.</summary>
public sealed class TableTests : IAsyncLifetime
{
    private const string Web = "10.77.0.50:80";

    private readonly Cluster _cluster = new();

    private LabHost Host => _cluster.Network["d1"];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task What_others_change_is_repaired_ignored_or_adopted_and_what_is_theirs_left_alone()
    {
        Host.Run("ipvsadm", "-A", "-t", "10.77.0.99:25", "-s", "rr");
        _cluster.Begin(With(TableDrift.Repair), "d1");
        AssertWeight(1);
        SetWeight(5);
        AssertWeight(1);

        _cluster["d1"].Director.Follow(With(TableDrift.Ignore));
        SetWeight(6);
        Wait.Until(() => _cluster["d1"].Director.Report.Drift.SequenceEqual([$"{Web}, server 10.77.0.3:80: weight is 6, expected 1"]), "the drift is shown, field by field");
        Assert.Equal(6u, Weight());

        // An agent that was away sees the same, and changes nothing.
        await _cluster.StopAsync("d1");
        var before = Host.SavedServices();
        _cluster.Begin(With(TableDrift.Ignore), "d1");
        Wait.Until(() => _cluster["d1"].Director.Report.Drift.Count == 1, "the drift is known after a restart");
        Assert.Equal(before, Host.SavedServices());

        _cluster["d1"].Director.Follow(With(TableDrift.Adopt));
        Wait.Until(() => _cluster["d1"].Director.Report is { Drift.Count: 0, Services.Count: 2 }, "adopted drift is none");
        Assert.Equal(6u, Weight());

        await _cluster.StopAsync("d1");
        _cluster.Begin(With(TableDrift.Adopt), "d1");
        Wait.Until(() => _cluster["d1"].Director.Report is { Drift.Count: 0, Services.Count: 2 }, "nor after a restart");
        Assert.Equal(6u, Weight());

        // Its declaration went while the agent was down: it is still ours, and the foreign one is not.
        await _cluster.StopAsync("d1");
        _cluster.Start("d1").Director.Follow(With(TableDrift.Repair) with { VirtualServices = [] });
        Wait.Until(() => Host.Run("ipvsadm", "-Sn") == "-A -t 10.77.0.99:25 -s rr\n", "only the foreign service stays");
    }

    [Fact]
    public void What_the_kernel_refuses_is_shown_at_the_service_and_the_rest_applied()
    {
        var good = Cluster.Service(Cluster.Real(1));
        var topology = Cluster.Topology(good);
        _cluster.Begin(topology with { VirtualServices = [good with { Name = "bad", Port = 81, Scheduler = "nosuch" }, good] }, "d1");
        Wait.Until(() => _cluster["d1"].Row("bad") is { Refused.Count: 1 }, "the refusal stands at its service");
        Assert.Contains("the kernel has no scheduler nosuch", _cluster["d1"].Row("bad")!.Refused[0], StringComparison.Ordinal);
        Assert.Empty(_cluster["d1"].Row("web")!.Refused);
        Assert.Equal(1u, Weight());
    }

    /// <summary>The kernel makes a backup's messages at least 1,024 bytes long.</summary>
    [Fact]
    public async Task A_sync_daemon_goes_with_its_declaration_also_while_the_agent_is_away()
    {
        var service = Cluster.Service(Cluster.Real(1));
        var director = new DirectorResource { Name = "lvs", Conntrack = true, SyncDaemon = new SyncDaemon { Interface = "eth1", MaxLength = 500 } };
        _cluster.Start("d1").Director.Follow(Cluster.Topology(service, director));
        Wait.Until(() => _cluster["d1"].Director.Warnings.Any(w => w.Contains("backup sync daemon (mcast=eth1, syncid=0, maxlen=1024", StringComparison.Ordinal)), "what the kernel keeps otherwise is said");
        Assert.Equal("1", Conntrack());
        await _cluster.StopAsync("d1");
        Assert.Single(Host.Kernel.Ipvs.SyncDaemons());
        _cluster.Start("d1").Director.Follow(Cluster.Topology(service));
        Wait.Until(() => Host.Kernel.Ipvs.SyncDaemons().Count == 0 && Conntrack() == "0", "both are as before");
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void A_drained_server_leaves_when_its_connections_have_ended_and_returns_slowly()
    {
        foreach (var real in (string[])["r1", "r2"])
            _cluster.Network[real].Serve(80);
        var service = Cluster.Service(Cluster.Real(1) with { Weight = 100 }, Cluster.Real(2) with { Weight = 100 }) with { SlowStartSeconds = 20 };
        _cluster.Begin(Cluster.Topology(service), "d1", "r1", "r2");
        _cluster.AssertServed();
        using var talk = Enumerable.Range(0, 4).Select(_ => _cluster.Client.Connect(Cluster.Vip, 80)).First(c => c!.Server == "r1")!;
        var drained = service with { RealServers = [service.RealServers[0] with { Drain = true }, service.RealServers[1]] };
        _cluster["d1"].Director.Follow(Cluster.Topology(drained));
        Wait.Until(() => Weight() == 0, "no new connections");
        Assert.Equal(["r2", "r2", "r2"], _cluster.Client.Ask(Cluster.Vip, 80, 3));
        Assert.True(talk.Goes("still there?"));

        // The kernel keeps a closed connection for two minutes (TIME_WAIT): the deadline ends the wait.
        _cluster["d1"].Director.Follow(Cluster.Topology(drained with { DrainSeconds = 1 }));
        Wait.Until(() => Weight() is null, "it has left the table");
        _cluster["d1"].Director.Follow(Cluster.Topology(service));
        Wait.Until(() => Weight() is > 0 and < 100, "it begins with little");
        Wait.Until(() => Weight() == 100, "it has its weight again");
    }

    private string? Conntrack() => Host.Do(() => Host.Kernel.Settings.Read("net/ipv4/vs/conntrack"));

    private static ClusterTopology With(TableDrift drift) => Cluster.Topology(Cluster.Service(Cluster.Real(1)), new DirectorResource { Name = "lvs", Drift = drift });

    private uint? Weight() => Host.Kernel.Ipvs.Read().Table.Services.FirstOrDefault(s => s.Service.Key.Port == 80)
        ?.Destinations.FirstOrDefault(d => d.Key.Address.Equals(IPAddress.Parse("10.77.0.3")))?.Weight;

    private void AssertWeight(uint weight) => Wait.Until(() => Weight() == weight, $"the weight is {weight}");

    private void SetWeight(int weight) => Host.Run("ipvsadm", "-e", "-t", Web, "-r", "10.77.0.3:80", "-g", "-w", weight.ToString(provider: null));
}
