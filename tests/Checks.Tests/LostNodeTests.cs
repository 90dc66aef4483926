using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

/// <summary>The interval and the timeout are an hour, so whatever happens here is caused by the loss or the return of the node.</summary>
public sealed class LostNodeTests : IAsyncLifetime, IDisposable
{
    private static readonly HealthCheck Patient = new()
    {
        Type = CheckType.Negotiate,
        Service = "http",
        IntervalMs = 3_600_000,
        TimeoutMs = 3_600_000,
        FailureCount = 5,
        RecoveryCount = 2,
    };

    private readonly Monitored _checks = new();
    private readonly PacedServer _server = new();
    private readonly PacedServer _other = new();
    private VirtualService _service = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _checks.DisposeAsync().AsTask();

    public void Dispose()
    {
        _server.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task One_failure_takes_the_server_out_and_it_returns_with_its_node()
    {
        await FollowAsync(_server, _other);
        _server.Status = 503;
        Lose();
        await Wait.UntilAsync(() => _checks.First.State == CheckState.Down);
        _server.Status = 200;
        _checks.Monitor.Suspect(new Dictionary<(string, string), NodeLoss>());
        await Wait.UntilAsync(() => _checks.First.State == CheckState.Up);
    }

    [Fact]
    public async Task A_frozen_server_is_not_added_then_taken_out_and_back_with_its_first_answer()
    {
        await FollowAsync(_server, _other);
        await Wait.UntilAsync(() => _checks.First.DurationMs < 100 || Recheck());
        _server.Hold();
        Lose();
        Assert.False(_checks.Monitor.IsUp(_service, _service.RealServers[0], held: null));
        await Wait.UntilAsync(() => _checks.First.State == CheckState.Down);
        Assert.Equal("no answer within 500 ms after web1 was lost", _checks.First.Detail);
        Assert.True(_checks.Monitor.IsGone(_service, _service.RealServers[0]));
        _server.Release();
        await Wait.UntilAsync(() => _checks.First.State == CheckState.Up);
    }

    [Fact]
    public async Task The_last_server_stays_while_its_host_accepts_connections()
    {
        await FollowAsync(_server);
        _server.Hold();
        Lose();
        await Wait.UntilAsync(() => _checks.Monitor.IsUp(_service, _service.RealServers[0], held: null));
        Assert.Equal(CheckState.Up, _checks.First.State);
    }

    [Fact]
    public async Task A_server_that_outlives_its_agent_stays_in_until_it_stops_too()
    {
        await FollowAsync(_server);
        var since = _checks.First.Since;
        Lose();
        await Wait.UntilAsync(() => _server.Requests >= 3);
        Assert.Equal((CheckState.Up, since), (_checks.First.State, _checks.First.Since));
        _server.Dispose();
        await Wait.UntilAsync(() => _checks.First.State == CheckState.Down);
    }

    [Fact]
    public async Task A_server_under_maintenance_is_not_brought_back_by_the_extra_check()
    {
        await File.WriteAllTextAsync(Path.Combine(_checks.Folder, _server.Address), "");
        _checks.Monitor.Follow([Service(Patient with { MaintenanceFolder = _checks.Folder, RecoveryCount = 1 }, _server)]);
        await Wait.UntilAsync(() => _checks.First.State == CheckState.Down);
        Lose();
        await Wait.UntilAsync(() => _checks.First.FailuresInARow > 1);
        Assert.Equal(0, _server.Requests);
    }

    private static VirtualService Service(HealthCheck check, params PacedServer[] servers) => new()
    {
        Name = "www",
        Address = "192.0.2.1",
        Port = 2000,
        Check = check,
        RealServers = [.. servers.Select(s => new RealServer { Address = s.Address })],
    };

    private async Task FollowAsync(params PacedServer[] servers)
    {
        _checks.Monitor.Follow([_service = Service(Patient, servers)]);
        await Wait.UntilAsync(() => _checks.Monitor.Reports().All(r => r.State == CheckState.Up));
    }

    // The first check of a process is slow. A changed check is run again at once.
    private bool Recheck()
    {
        _checks.Monitor.Follow([_service = _service with { Check = _service.Check with { TimeoutMs = _service.Check.TimeoutMs - 1 } }]);
        return false;
    }

    private void Lose() => _checks.Monitor.Suspect(
        new Dictionary<(string, string), NodeLoss> { [("www", $"{_server.Address}:2000")] = new("web1", Certain: true) });
}
