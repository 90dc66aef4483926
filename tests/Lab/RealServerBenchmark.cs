using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using ClusterPortal.Lab.Tests.Pair;
using Xunit.Abstractions;
using static ClusterPortal.Lab.Tests.Pair.PairNetwork;

// Outside the namespace of the tests, by which "./portal test" selects what runs in the lab.
namespace ClusterPortal.Lab.Benchmarks;

/// <summary>
/// <c>./portal bench real-server</c>: requests that fail after web1 of lvs-dr-pair loses power, with agents and with keepalived.
/// </summary>
public sealed class RealServerBenchmark(ITestOutputHelper output)
{
    /// <summary>
    /// The fixture's lc avoids a dead server if a connection happened to be open at the loss, which would decide a run by chance.
    /// </summary>
    private const string Scheduler = "rr";

    /// <summary>A request costs the lab's one processor about 30 ms. At a higher rate they queue up and time out by themselves.</summary>
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(200);

    /// <summary>Below the first retransmission of a SYN, which IPVS could send to another server.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(900);

    private readonly List<string> _rows = [];

    [Fact]
    public void Failed_requests_after_a_real_server_loses_power()
    {
        var runs = int.Parse(Environment.GetEnvironmentVariable("BENCH_RUNS") ?? "1", CultureInfo.InvariantCulture);
        var check = PairAgents.Topology.VirtualServices[0].Check;
        output.WriteLine($"a request every {Spacing.TotalMilliseconds} ms, scheduler {Scheduler}; checks every {check.IntervalMs} ms "
            + $"with a timeout of {check.TimeoutMs} ms; deadtime {PairAgents.Topology.Timing.DeadtimeMs} ms");
        var ours = Enumerable.Range(0, runs).Sum(_ => WithAgents());
        var theirs = Enumerable.Range(0, runs).Sum(_ => WithKeepalived());
        output.WriteLine(Figures.Table("real-server", "Run | Removed after | Failed requests", _rows));
        output.WriteLine(
            $"failed requests in {runs} runs: clusterportal {ours}, keepalived {theirs}, ratio {(double)ours / theirs:0.00} "
            + $"(target 0.10)");
    }

    private static string Configuration()
    {
        var check = PairAgents.Topology.VirtualServices[0].Check;
        var servers = Servers.Select(server => $$"""
            real_server {{Address(server)}} 80 {
                HTTP_GET {
                    url {
                        path {{check.Request}}
                        virtualhost {{check.VirtualHost}}
                        regex "{{check.Receive}}"
                    }
                    connect_timeout {{check.TimeoutMs / 1000}}
                    retry {{check.FailureCount - 1}}
                }
            }
            """);
        return $"virtual_server {Vip} 80 {{\ndelay_loop {check.IntervalMs / 1000}\nlvs_sched {Scheduler}\nlvs_method DR\nprotocol TCP\n"
            + $"{string.Join('\n', servers)}\n}}\n";
    }

    private int WithAgents()
    {
        using var network = new PairNetwork();
        var service = PairAgents.Topology.VirtualServices[0] with { Scheduler = Scheduler };
        using var agents = new PairAgents(network, PairAgents.Topology with { VirtualServices = [service] });
        agents.WaitUntilWhole();
        return Measure("ClusterPortal", network, () => agents.PowerOff("web1"), agents.Log);
    }

    private int WithKeepalived()
    {
        using var network = new PairNetwork();
        foreach (var server in Servers.Skip(1))
        {
            network.Hosts[server].Run("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1", "net.ipv4.conf.all.arp_announce=2");
            network.Hosts[server].Run("ip", "address", "add", Vip + "/32", "dev", "lo");
        }

        network.Hosts[Master].Run("ip", "address", "add", Vip + "/32", "dev", "eth0");
        using var keepalived = new Keepalived(network.Hosts[Master], Configuration());
        Wait.Until(() => network.Answering() == "lvs-backup lvs-master web1 web2", "keepalived balances");
        return Measure("keepalived", network, () => network.Hosts.Disconnect("web1"), []);
    }

    // The power fails after two check intervals of warm-up plus a random part of another.
    private int Measure(string name, PairNetwork network, Action powerOff, IEnumerable<string> log)
    {
        var interval = PairAgents.Topology.VirtualServices[0].Check.IntervalMs;
        var requests = new List<Task<string?>>();
        var clock = Stopwatch.StartNew();
        var calm = TimeSpan.FromMilliseconds((2 * interval) + RandomNumberGenerator.GetInt32(interval));
        SendWhile(() => clock.Elapsed < calm);
        var first = requests.Count;
        var off = Task.Factory.StartNew(powerOff, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        SendWhile(() => network.Lists(Master, "web1") && clock.Elapsed < calm + TimeSpan.FromMinutes(2));
        var removed = clock.Elapsed;
        Assert.False(network.Lists(Master, "web1"), $"{name} did not take web1 out");
        SendWhile(() => clock.Elapsed < removed + TimeSpan.FromSeconds(3));
        Task.WaitAll([off, .. requests]);
        // Requests that were still under way at the loss count as its victims. The three seconds before them must be clean.
        var underWay = first - (int)(RequestTimeout / Spacing);
        var early = requests.Take(underWay).TakeLast((int)(TimeSpan.FromSeconds(3) / Spacing)).Count(r => r.Result is null);
        Assert.True(early == 0, $"With {name}, {early} requests failed before the loss. Is the machine busy?\n{string.Join('\n', log)}");
        var failed = requests.Skip(underWay).Count(r => r.Result is null);
        _rows.Add($"{name} | {(removed - calm).TotalSeconds:0.0} s | {failed}");
        return failed;

        void SendWhile(Func<bool> condition)
        {
            while (condition())
            {
                // From now, not from a schedule: after a stall, a burst of requests would time out by itself.
                var next = clock.Elapsed + Spacing;
                requests.Add(network.RequestAsync(RequestTimeout));
                Thread.Sleep(TimeSpan.FromTicks(Math.Max(0, (next - clock.Elapsed).Ticks)));
            }
        }
    }
}
