using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>What a standby director waits for, and for how long. The lab has the transfer of connections.</summary>
public sealed class FailbackReadinessTests : IAsyncLifetime, IDisposable
{
    private const string Checks = "waiting for the health checks of web";
    private const string Connections = "waiting for the owner's connection table on eth1";

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly HashSet<string> _running = new(StringComparer.Ordinal);
    private readonly EventLog _events;
    private readonly HealthMonitor _health;
    private readonly ConnectionTransfers _transfers;
    private readonly FailbackReadiness _readiness;
    private Instant _now = new(0);

    public FailbackReadinessTests()
    {
        var time = TimeProvider.System;
        _server.Start(); // accepts, and never answers
        _events = new EventLog(() => EventSpool.Open(_folder["events"]), new HybridClock(time), time, NullLogger.Instance);
        _health = new HealthMonitor(_events, _ => { }, time);
        _transfers = new ConnectionTransfers("a", _kernel, () => { }, NullLogger.Instance);
        var admission = new ServerAdmission(new PlayedServers(), new DirectorNotes().Barred);
        var shaper = new ServiceShaper(_health, new Transitions(new DirectorNotes()), new RemovedServers(), admission);
        _readiness = new FailbackReadiness(_health, _transfers, shaper, () => { }, NullLogger.Instance);
    }

    [Fact]
    public void It_waits_for_the_first_result_of_each_check_and_the_status_says_so()
    {
        Assert.NotNull(_readiness.WaitsFor("g"));
        var topology = Follow(new HealthCheck { Type = CheckType.Negotiate, Service = "smtp", TimeoutMs = 600_000 }, sync: false);
        Assert.Equal(Checks, Advance());

        var needs = new HostNeeds(_ => [], () => null) { DirectorWaitsFor = _readiness.WaitsFor };
        var report = new NodeReport
        {
            Node = "d1",
            Incarnation = "1",
            Sequence = 1,
            At = DateTimeOffset.UnixEpoch,
            AgentVersion = "",
            Conditions = needs.Look(topology.Groups, _now),
        };
        var plan = new PlacementReport { Group = "g", Candidates = [new("d1", "possible", 1, "not-ready")] };
        Assert.Equal($"g returns to d1 when that node is ready (lvs: {Checks})", PlacementWords.Failback(plan, [report]));

        _server.AcceptSocket().Dispose();
        Assert.True(SpinWait.SpinUntil(() => Advance() is null, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void A_failure_from_the_time_without_quorum_does_not_count()
    {
        Follow(new HealthCheck { Type = CheckType.Negotiate, Service = "smtp", TimeoutMs = 600_000, IntervalMs = 100 }, sync: false);
        _readiness.SetQuorate(false);
        _server.AcceptSocket().Dispose();
        using var second = _server.AcceptSocket();
        Assert.Equal("waiting for quorum", Advance(seconds: 3_600));
        _readiness.SetQuorate(true);
        Assert.Equal(Checks, Advance());
    }

    [Fact]
    public void The_wait_for_an_owner_that_never_answers_ends_after_a_minute()
    {
        Follow(new HealthCheck { Type = CheckType.On }, sync: true);
        Assert.Equal(Connections, Advance());
        Assert.Equal(Connections, Advance(seconds: 59));
        Assert.Null(Advance(seconds: 1));
    }

    [Fact]
    public void The_owner_waits_for_nothing_until_it_has_released_the_group()
    {
        Follow(new HealthCheck { Type = CheckType.On }, sync: true);
        _running.Add("g");
        Assert.Null(Advance());
        _running.Clear();
        _readiness.Restart("g");
        Assert.Equal(Connections, Advance());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _health.DisposeAsync();

    public void Dispose()
    {
        _transfers.Dispose();
        _server.Dispose();
        _events.Dispose();
        _kernel.Dispose();
        _folder.Dispose();
    }

    private string? Advance(int seconds = 0)
    {
        _readiness.Advance(_running, _now += TimeSpan.FromSeconds(seconds));
        return _readiness.WaitsFor("g")?.ToString();
    }

    private ClusterTopology Follow(HealthCheck check, bool sync)
    {
        var director = new DirectorResource { Name = "lvs", SyncDaemon = sync ? new SyncDaemon { Interface = "eth1" } : null };
        var server = new RealServer { Address = "127.0.0.1", Port = ((IPEndPoint)_server.LocalEndpoint).Port };
        var topology = new ClusterTopology
        {
            Name = "t",
            Groups = [new Group { Name = "g", Resources = [director] }],
            VirtualServices =
                [new() { Name = "web", Group = "g", Address = "192.0.2.1", Port = 80, Check = check, RealServers = [server] }],
        };
        _health.Follow(topology.VirtualServices);
        _readiness.Follow(new DeclaredServices(topology), hasSync: true);
        return topology;
    }
}
