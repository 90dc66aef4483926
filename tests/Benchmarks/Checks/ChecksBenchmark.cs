using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Checks;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;
using EventLog = ClusterPortal.Agent.Host.Events.EventLog;

namespace ClusterPortal.Benchmarks.Checks;

/// <summary>What many checks cost, and how late a thread like the heartbeat's is beside them; with keepalived doing the same where the kernel has ip_vs.</summary>
internal static class ChecksBenchmark
{
    public const int Port = 8080;
    public const int ServersPerService = 10;

    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    public static async Task RunAsync()
    {
        using var servers = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, [typeof(ChecksBenchmark).Assembly.Location, "answer", Port.ToString(CultureInfo.InvariantCulture)]))!;
        try
        {
            await AnsweringServer.UntilReadyAsync(Port);
            Console.WriteLine("| checks every 2 s | by | first round | one processor | memory | garbage of a check | paused by the collector | heartbeat late p50 / p99 / max |\n|---|---|---|---|---|---|---|---|");
            await CompareAsync("10,000 connects", 10_000, new HealthCheck { Type = CheckType.Connect, IntervalMs = 2_000 });
            await CompareAsync("1,000 http", 1_000, new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = "/", Receive = "test Page", IntervalMs = 2_000 });
        }
        finally
        {
            servers.Kill();
        }
        await HangAsync();
    }

    /// <summary>The address of a real server: all of 127.0.0.0/8 is this machine.</summary>
    public static string Address(int server) => string.Create(CultureInfo.InvariantCulture, $"127.1.{server >> 8}.{server & 255}");

    /// <summary>One queue of the kernel would be too short for all.</summary>
    public static int PortOf(int server) => Port + (server % AnsweringServer.Ports);

    private static async Task CompareAsync(string what, int count, HealthCheck check)
    {
        await MeasureAsync(what, count, check);
        if (!File.Exists("/proc/net/ip_vs"))
            return;
        using var keepalived = new KeepalivedChecks(count, check);
        await Task.Delay(TimeSpan.FromSeconds(10)); // its first round is spread over the interval
        var before = keepalived.Used;
        await Task.Delay(Measured);
        Console.WriteLine(FormattableString.Invariant($"| {what} | keepalived | | {(keepalived.Used - before) / Measured:P0} | {keepalived.Memory >> 20} MB | | | |"));
    }

    private static Task MeasureAsync(string what, int count, HealthCheck check) => WithMonitorAsync(async monitor =>
    {
        var services = Services(count, check);
        var began = Stopwatch.StartNew();
        monitor.Follow(services);
        await UntilAllAsync(monitor, services, isUp: true);
        var firstRound = began.Elapsed;
        await Task.Delay(2 * check.IntervalMs);
        using var self = Process.GetCurrentProcess();
        var (before, paused, allocated) = (self.TotalProcessorTime, GC.GetTotalPauseDuration(), GC.GetTotalAllocatedBytes());
        var late = await LatenessAsync();
        self.Refresh();
        var attempts = count * Measured.TotalMilliseconds / check.IntervalMs;
        Console.WriteLine(FormattableString.Invariant(
            $"| {what} | ClusterPortal | {firstRound.TotalMilliseconds:0} ms | {(self.TotalProcessorTime - before) / Measured:P0} | {self.WorkingSet64 >> 20} MB | {(GC.GetTotalAllocatedBytes() - allocated) / attempts:0} bytes | {(GC.GetTotalPauseDuration() - paused).TotalMilliseconds:0} ms | {late[late.Count / 2]:0.0} / {late[late.Count * 99 / 100]:0.0} / {late[^1]:0.0} ms |"));
    });

    /// <summary>A hundred services whose servers all accept and never answer: how long until that is known of every one.</summary>
    private static async Task HangAsync()
    {
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Any, 0));
        silent.Listen(4096);
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = "/", TimeoutMs = 5_000, Port = ((IPEndPoint)silent.LocalEndPoint!).Port };
        await WithMonitorAsync(async monitor =>
        {
            var services = Services(100 * ServersPerService, check);
            var began = Stopwatch.StartNew();
            monitor.Follow(services);
            await UntilAllAsync(monitor, services, isUp: false);
            Console.WriteLine(FormattableString.Invariant($"\n100 services with {ServersPerService} servers each that never answer, timeout {check.TimeoutMs} ms: all known after {began.ElapsedMilliseconds} ms"));
        });
    }

    private static async Task UntilAllAsync(HealthMonitor monitor, List<VirtualService> services, bool isUp)
    {
        for (var since = Stopwatch.StartNew(); !services.TrueForAll(s => s.RealServers.All(r => monitor.IsUp(s, r) == isUp)); await Task.Delay(10))
        {
            if (since.Elapsed > Patience)
                throw new TimeoutException($"Not all servers are {(isUp ? "up" : "down")} after {Patience}: {monitor.Reports().FirstOrDefault(r => r.FailuresInARow > 0)?.Detail}");
        }
    }

    private static async Task WithMonitorAsync(Func<HealthMonitor, Task> act)
    {
        var folder = Directory.CreateTempSubdirectory("cpb-").FullName;
        using (var events = new EventLog(() => EventSpool.Open(folder), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance))
        {
            events.Open();
            await using var monitor = new HealthMonitor(events, _ => { }, TimeProvider.System);
            await act(monitor);
        }
        Directory.Delete(folder, recursive: true);
    }

    private static List<VirtualService> Services(int count, HealthCheck check) =>
    [
        .. Enumerable.Range(0, count).Chunk(ServersPerService).Select((servers, i) => new VirtualService
        {
            Name = $"www{i}",
            Address = "192.0.2.1",
            Port = Port,
            Check = check,
            RealServers = [.. servers.Select(s => new RealServer { Address = Address(s), Port = PortOf(s), Forwarding = ForwardingMethod.Masq })],
        }),
    ];

    /// <summary>How late, in ms, a thread of the heartbeat's kind wakes each time; sorted.</summary>
    private static async Task<List<double>> LatenessAsync()
    {
        var late = new List<double>();
        var ended = new TaskCompletionSource();
        using var heartbeat = new Worker("heartbeat", realTime: true);
        var end = LeaseClock.Now + Measured;
        void Beat(Instant due)
        {
            var now = LeaseClock.Now;
            late.Add((now - due).TotalMilliseconds);
            if (now >= end)
                ended.SetResult();
            else
                heartbeat.PostAt(now + Tick, () => Beat(now + Tick));
        }

        heartbeat.Post(() => Beat(LeaseClock.Now));
        await ended.Task;
        late.Sort();
        return late;
    }
}
