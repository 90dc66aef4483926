using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;
using EventLog = ClusterPortal.Agent.Host.State.Events.EventLog;

namespace ClusterPortal.Checks.Tests;

public sealed class HealthMonitorTests : IAsyncLifetime
{
    private const int OneHour = 3_600_000;

    private static readonly HealthCheck Connect = new() { Type = CheckType.Connect, IntervalMs = OneHour, TimeoutMs = 60_000 };

    private readonly string _folder = Directory.CreateTempSubdirectory("cpct-").FullName;
    private readonly EventLog _events;
    private readonly HealthMonitor _monitor;
    private int _changes;

    public HealthMonitorTests()
    {
        _events = new EventLog(() => EventSpool.Open(Path.Combine(_folder, "events")), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        _events.Open();
        _monitor = new HealthMonitor(_events, _ => Interlocked.Increment(ref _changes), TimeProvider.System);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _monitor.DisposeAsync();
        _events.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_first_round_waits_for_no_interval_and_for_no_server_that_hangs()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var hanging = Connect with { Type = CheckType.Negotiate, Service = "http", TimeoutMs = OneHour };
        _monitor.Follow([.. Enumerable.Range(0, 100).Select(i => Service(server, Connect) with { Name = $"www{i}", RealServers = [Real(server, hanging), Real(server) with { Port = 2001, Check = Connect with { Port = 2000 } }] })]);
        await Wait.UntilAsync(() => _monitor.Reports().Count(r => r.State == CheckState.Up) == 100);
        Assert.Equal(100, _monitor.Reports().Count(r => r.State == CheckState.Unknown));
        await Wait.UntilAsync(() => Volatile.Read(ref _changes) >= 100);
    }

    [Fact]
    public async Task A_server_that_takes_no_connection_is_down_after_the_timeout_and_back_once_it_does()
    {
        using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        server.Bind(new IPEndPoint(Loopback.Next(), 2000));
        server.Listen(0);
        var others = new List<Socket>();
        try
        {
            // Its queue is full when a connect hangs.
            for (var hangs = false; !hangs;)
            {
                var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
                others.Add(other);
                var connecting = other.ConnectAsync(server.LocalEndPoint!);
                await Task.WhenAny(connecting.WaitAsync(TimeSpan.FromMilliseconds(500)));
                hangs = !connecting.IsCompleted;
            }
            var endpoint = (IPEndPoint)server.LocalEndPoint!;
            _monitor.Follow([new VirtualService { Name = "www", Address = "192.0.2.1", Port = 2000, Check = Connect with { IntervalMs = 100, TimeoutMs = 200 }, RealServers = [new RealServer { Address = $"{endpoint.Address}" }] }]);
            await Wait.UntilAsync(() => Only.State == CheckState.Down);
            Assert.Equal("no answer within 200 ms", Only.Detail);
            while (Only.State != CheckState.Up)
                (await server.AcceptAsync()).Dispose();
        }
        finally
        {
            others.ForEach(o => o.Dispose());
        }
    }

    [Fact]
    public async Task A_node_without_descriptors_or_ports_says_nothing_about_its_servers()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var around = new CheckSurroundings(_events, TimeProvider.System, new SemaphoreSlim(1), new SemaphoreSlim(1), new HostProbe(1),
            _ => { }, (_, _) => false, _ => false);
        using var rounds = new ConnectRounds(TimeProvider.System, 1);
        var service = Service(server, Connect);
        var watch = new ConnectWatch(new CheckTarget(service, service.RealServers[0]), around, rounds);
        watch.Began(0);
        watch.Ended(errno: 0, now: 1);
        watch.Ended(errno: 24, now: 2); // EMFILE
        Assert.Equal((CheckState.Up, "Too many open files"), (watch.Report.State, watch.Report.Detail));
        watch.Ended(errno: 111, now: 3); // ECONNREFUSED
        Assert.Equal(CheckState.Down, watch.Report.State);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_silent_server_is_gone_only_when_its_clients_have_somewhere_to_go(bool hasOthers, bool hasFallback)
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var around = new CheckSurroundings(_events, TimeProvider.System, new SemaphoreSlim(1), new SemaphoreSlim(1), new HostProbe(1),
            _ => { }, (_, _) => hasOthers, _ => hasFallback);
        using var rounds = new ConnectRounds(TimeProvider.System, 1);
        var service = Service(server, Connect);
        var watch = new ConnectWatch(new CheckTarget(service, service.RealServers[0]), around, rounds);
        var silence = new CheckOutcome(Ok: false, CheckOutcome.TooLate(0), TimeSpan.Zero) { Failure = TestFailure.Unreachable };

        watch.PresumeDown(silence.Detail, TimeSpan.Zero);
        Assert.Equal((false, hasOthers), (watch.IsUp, watch.IsGone));
        watch.Take(silence);
        Assert.Equal(hasOthers || hasFallback, watch.IsGone);
        watch.Take(silence with { Failure = TestFailure.Refused });
        Assert.True(watch.IsGone);
    }

    [Fact]
    public async Task What_a_new_revision_does_not_change_is_not_asked_again()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var asked = Path.Combine(_folder, "asked");
        var check = new HealthCheck { Type = CheckType.Command, Command = ["/bin/sh", "-c", $"echo >>{asked}"], IntervalMs = OneHour, TimeoutMs = 60_000 };
        _monitor.Follow([Service(server, check)]);
        await Wait.UntilAsync(() => Only.State == CheckState.Up);
        var before = Only;

        _monitor.Follow([Service(server, check with { Command = [.. check.Command] }) with { Scheduler = "rr" }]);
        Assert.Equal(before, Only);
        _monitor.Follow([Service(server, check with { FailureCount = 2 })]);
        await Wait.UntilAsync(() => Only.At != before.At);
        Assert.Equal(2, (await File.ReadAllLinesAsync(asked)).Length);
    }

    [Fact]
    public async Task A_server_keeps_its_result_while_the_program_of_its_check_is_gone()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var program = Path.Combine(_folder, "check");
        var check = new HealthCheck { Type = CheckType.Command, Command = [program], IntervalMs = 100, TimeoutMs = 60_000 };
        _monitor.Follow([Service(server, check)]);
        await Wait.UntilAsync(() => Only.State == CheckState.Down);

        await File.WriteAllTextAsync(program + ".new", "#!/bin/sh\n");
        await Child.RunAsync(0, "install", program + ".new", program);
        await Wait.UntilAsync(() => Only.State == CheckState.Up);

        File.Delete(program);
        await Wait.UntilAsync(() => Only.Detail.StartsWith("there is no program", StringComparison.Ordinal));
        Assert.Equal(CheckState.Up, Only.State);
    }

    [Fact]
    public async Task A_server_that_is_down_stays_down_until_the_mended_check_has_passed()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var service = Service(server, Connect with { Port = 1 });
        Assert.Null(_monitor.IsUp(service, service.RealServers[0]));
        _monitor.Follow([service]);
        await Wait.UntilAsync(() => Only.State == CheckState.Down);

        var hanging = Service(server, Connect with { Type = CheckType.Negotiate, Service = "http" });
        _monitor.Follow([hanging]);
        Assert.False(_monitor.IsUp(hanging, hanging.RealServers[0]));

        _monitor.Follow([Service(server, Connect)]);
        await Wait.UntilAsync(() => Only.State == CheckState.Up);
        Assert.Equal([EventKind.CheckFailed, EventKind.CheckRecovered, EventKind.PoolLow, EventKind.PoolRestored], (await Events(4)).Order());
    }

    [Fact]
    public async Task A_revision_that_arrives_while_the_last_server_fails_starts_the_fallback_once()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var clock = new InterruptedClock();
        using var events = new EventLog(() => EventSpool.Open(Path.Combine(_folder, "own")), _events.Clock, clock, NullLogger.Instance);
        events.Open();
        await using var monitor = new HealthMonitor(events, _ => { }, TimeProvider.System);
        var marker = Path.Combine(_folder, server.EndPoint.ToString());
        var check = Connect with { IntervalMs = 100, MaintenanceFolder = _folder };
        var service = Service(server, check) with { FallbackCommand = ["/bin/true"] };
        monitor.Follow([service]);
        await Wait.UntilAsync(() => monitor.Reports()[0].State == CheckState.Up);

        // The second event is pool-low, so the revision arrives in the middle of the count.
        var revision = new Thread(() => monitor.Follow([service]));
        clock.Interrupt(reading: 2, () =>
        {
            revision.Start();
            Wait.Until(() => !revision.IsAlive || revision.ThreadState.HasFlag(ThreadState.WaitSleepJoin), () => "the revision still runs");
        });
        await File.WriteAllTextAsync(marker, "");
        await Wait.UntilAsync(() => Verbs().Contains("start") && !revision.IsAlive);
        File.Delete(marker);
        await Wait.UntilAsync(() => Verbs().Contains("stop"));

        Assert.Equal(["start", "stop"], Verbs());

        List<string> Verbs() => [.. events.Spooled().Where(e => e.Kind == EventKind.FallbackCommand).Select(e => e.Data["verb"])];
    }

    [Fact]
    public async Task A_file_named_like_the_server_takes_it_out()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        _monitor.Follow([Service(server, Connect with { IntervalMs = 100, MaintenanceFolder = _folder })]);
        await Wait.UntilAsync(() => Only.State == CheckState.Up);
        var marker = Path.Combine(_folder, server.EndPoint.ToString());
        await File.WriteAllTextAsync(marker, "");
        await Wait.UntilAsync(() => Only.State == CheckState.Down);
        Assert.Equal("maintenance: " + marker, Only.Detail);
        File.Delete(marker);
        await Wait.UntilAsync(() => Only.State == CheckState.Up);
    }

    /// <summary>This server takes connections, and fails whoever negotiates: two good connects in a row bring it back, and the next negotiation takes it out.</summary>
    [Fact]
    public async Task A_combined_check_connects_so_often_and_then_negotiates()
    {
        await using var server = new HostileServer(Behaviour.Whole, "HTTP/1.1 500 Broken\r\nContent-Length: 0\r\n\r\n");
        _monitor.Follow([Service(server, new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = "/", ConnectsPerNegotiate = 2, RecoveryCount = 2, IntervalMs = 20, TimeoutMs = 60_000 })]);
        Assert.Equal([EventKind.CheckFailed, EventKind.CheckRecovered, EventKind.CheckFailed], (await Events(6)).Where(e => e is EventKind.CheckFailed or EventKind.CheckRecovered).Take(3));
    }

    [Fact]
    public async Task A_fallback_command_is_told_when_nobody_answers_and_when_somebody_does_again()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var told = Path.Combine(_folder, "told");
        string[] command = ["/bin/sh", "-c", $"echo $* >>{told}", "sh"];
        _monitor.Follow([Service(server, Connect with { Port = 1 }) with { FallbackCommand = command }]);
        await Wait.UntilAsync(() => File.Exists(told));
        _monitor.Follow([Service(server, Connect) with { FallbackCommand = command }]);
        await Wait.UntilAsync(() => File.ReadAllLines(told).Length == 2);
        Assert.Equal(["start 192.0.2.1:80 tcp", "stop 192.0.2.1:80 tcp"], await File.ReadAllLinesAsync(told));
    }

    [ServerFact("nginx")]
    public async Task The_end_of_a_certificate_is_announced_and_takes_nobody_out()
    {
        var nginx = new Nginx();
        await nginx.InitializeAsync();
        try
        {
            var check = new HealthCheck { Type = CheckType.Negotiate, Service = "https", Request = "lvs_testpage.html", VirtualHost = Authority.Name, IntervalMs = 100, TimeoutMs = 60_000, Port = Nginx.Tls };
            _monitor.Follow([new VirtualService { Name = "www", Address = "192.0.2.1", Port = 443, Check = check, RealServers = [new RealServer { Address = nginx.EndPoint.Address.ToString() }] }]);
            await Wait.UntilAsync(() => Only.CertificateEnds is not null);
            Assert.Equal([EventKind.CertificateEnding], await Events(1));
        }
        finally
        {
            await nginx.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(Behaviour.Slow, "HTTP/1.1 200\n\n", null, CheckState.Up, "http 200")]
    [InlineData(Behaviour.Endless, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\npage", "^page$", CheckState.Up, "http 200")]
    [InlineData(Behaviour.Endless, "HTTP/1.1 200 OK\r\n\r\n", "page", CheckState.Down, "the answer does not match")]
    [InlineData(Behaviour.Endless, "HTTP/1.1 503 Busy\r\n\r\n", null, CheckState.Down, "http 503")]
    [InlineData(Behaviour.Endless, "HTTP/1.1 100 Continue\r\n\r\n", null, CheckState.Down, "more than 1048576 bytes")]
    [InlineData(Behaviour.Echo, "", null, CheckState.Down, "not an HTTP response: GET / HTTP/1.1")]
    [InlineData(Behaviour.Silent, "", null, CheckState.Down, "no answer within 100 ms")]
    public async Task A_periodic_HTTP_check_reports_the_response(
        Behaviour behaviour, string response, string? pattern, CheckState state, string detail)
    {
        await using var server = new HostileServer(behaviour, response);
        var check = Connect with { Type = CheckType.Negotiate, Service = "http", Receive = pattern };
        var service = Service(server, behaviour == Behaviour.Silent ? check with { TimeoutMs = 100 } : check);
        Assert.True(HttpWatch.Supports(new CheckTarget(service, service.RealServers[0])));
        _monitor.Follow([service]);
        await Wait.UntilAsync(() => Only.State != CheckState.Unknown);
        Assert.StartsWith(detail, Only.Detail, StringComparison.Ordinal);
        Assert.Equal(state, Only.State);
    }

    private CheckReport Only => _monitor.Reports().Single();

    private static VirtualService Service(HostileServer server, HealthCheck check) =>
        new() { Name = "www", Address = "192.0.2.1", Port = 80, Check = check, RealServers = [Real(server)] };

    private static RealServer Real(HostileServer server, HealthCheck? check = null) =>
        new() { Address = server.EndPoint.Address.ToString(), Port = server.EndPoint.Port, Check = check };

    private async Task<IEnumerable<string>> Events(int count)
    {
        await Wait.UntilAsync(() => _events.Pending >= count);
        return _events.Spooled().Select(e => e.Kind);
    }

    /// <summary>An event log reads its clock once for each event, on the thread that emits it.</summary>
    private sealed class InterruptedClock : TimeProvider
    {
        private Action? _interruption;
        private int _readingsLeft;

        public void Interrupt(int reading, Action interruption)
        {
            _interruption = interruption;
            Volatile.Write(ref _readingsLeft, reading);
        }

        public override DateTimeOffset GetUtcNow()
        {
            if (Interlocked.Decrement(ref _readingsLeft) == 0)
                _interruption!();
            return base.GetUtcNow();
        }
    }
}
