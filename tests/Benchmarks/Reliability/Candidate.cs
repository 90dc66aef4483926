using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Benchmarks.Failover;
using ClusterPortal.Benchmarks.Probes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Reliability;

/// <summary>One program with one timing, on a network of its own with a single multicast path.</summary>
internal sealed class Candidate(bool isOurs, int intervalMs, int deadtimeMs) : IDisposable
{
    private const int LossPercent = 20;
    private const string Heartbeats = "ip daddr 224.0.0.0/4 ip protocol { udp, vrrp }";

    /// <summary>A datagram that takes longer is lost. The wait is long, so that a busy machine is not taken for an outage.</summary>
    private static readonly TimeSpan Delivery = TimeSpan.FromMilliseconds(500);

    private readonly VipCluster _cluster = new();
    private KeepalivedPair? _pair;

    public bool IsOurs => isOurs;

    public int IntervalMs => intervalMs;

    public int DeadtimeMs => deadtimeMs;

    public string Program => isOurs ? "ClusterPortal" : "keepalived";

    /// <value>Null: it has not failed.</value>
    public TimeSpan? FailedAfter { get; private set; }

    public void Start()
    {
        foreach (var host in _cluster.Network.Hosts)
        {
            _cluster.Run(host, "nft 'add table ip loss; add chain ip loss in { type filter hook input priority 0; }; "
                + $"add chain ip loss out {{ type filter hook output priority 0; }}; add rule ip loss out {Heartbeats} counter'");
        }

        if (!isOurs)
        {
            _pair = new KeepalivedPair(_cluster, [AgentCluster.Vip], FormattableString.Invariant($"{intervalMs / 1e3}"),
                downAdverts: deadtimeMs / intervalMs);
            return;
        }

        var vip = new IpResource { Name = "vip", Address = $"{AgentCluster.Vip}" };
        _cluster.Start([new Group { Name = "vip", Resources = [vip] }], topology => topology with
        {
            Timing = new Timing { KeepaliveMs = intervalMs, WarntimeMs = deadtimeMs - 1, DeadtimeMs = deadtimeMs, InitdeadMs = 30_000 },
            Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Multicast, Interface = "eth1", MulticastGroup = "239.0.0.88" }],
        });
    }

    public void SetLoss(bool loses)
    {
        foreach (var host in _cluster.Network.Hosts)
        {
            _cluster.Run(host, "nft 'flush chain ip loss in"
                + (loses ? $"; add rule ip loss in {Heartbeats} numgen random mod 100 < {LossPercent} drop'" : "'"));
        }
    }

    /// <summary>It fails, and is stopped, when a client loses a datagram, the owner removes the VIP or the standby adds it.</summary>
    public void Endure(TimeSpan length, PauseWatch pauses)
    {
        using var probe = new VipProbe(_cluster.Network);
        using var removal = WatchAddresses(1, "^Deleted");
        using var takeover = WatchAddresses(2, "inet");
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < length && FailedAfter is null)
        {
            Thread.Sleep(10);
            if (removal.HasExited || takeover.HasExited || !probe.Reaches(1, Delivery))
                FailedAfter = clock.Elapsed;
        }

        if (FailedAfter is null)
            return;
        var cause = takeover.HasExited ? "the standby took over" : removal.HasExited ? "the owner removed the VIP" : "a datagram was lost";
        Console.Error.WriteLine($"{Program}, {intervalMs} / {deadtimeMs} ms: {cause} after {FailedAfter.Value.TotalSeconds:0} s; "
            + $"the machine had just paused for {pauses.LongestMs(2 * Delivery):0} ms");
        if (isOurs)
            Console.Error.WriteLine(string.Join('\n', File.ReadLines(_cluster.LogOf(1)).TakeLast(8).Select(line => "    " + line)));
        Stop();
    }

    /// <summary>Of all nodes together.</summary>
    public double PacketsPerSecond()
    {
        var before = _cluster.Network.Hosts.Select(Count).ToList();
        Thread.Sleep(TimeSpan.FromSeconds(5));
        return _cluster.Network.Hosts.Select(Count)
            .Zip(before, (now, then) => (now.Packets - then.Packets) / Stopwatch.GetElapsedTime(then.At, now.At).TotalSeconds).Sum();

        (long Packets, long At) Count(int host) => (long.Parse(
            _cluster.Run(host, "nft list chain ip loss out").Split("packets ")[1].Split(' ')[0], CultureInfo.InvariantCulture),
            Stopwatch.GetTimestamp());
    }

    public Series Downtime(int runs)
    {
        using var probe = new VipProbe(_cluster.Network);
        using var cut = new PowerCut(_cluster.Network);
        var series = new Series();
        for (var run = 0; run < runs; run++)
        {
            WaitForFailback(probe);
            cut.Strike(PowerCut.Spread(intervalMs, run, runs));
            series.Add(probe.TimeToTakeover(), twice: 0);
            cut.Restore();
        }

        WaitForFailback(probe);
        return series;
    }

    /// <summary>The namespaces stay, because their removal would hold the kernel's network lock while others are measured.</summary>
    public void Stop()
    {
        _pair?.Dispose();
        foreach (var host in isOurs ? _cluster.Network.Hosts : [])
            _cluster.Kill(host);
    }

    public void Dispose()
    {
        _pair?.Dispose();
        _cluster.Dispose();
    }

    /// <summary>A keepalived that was cut off has stayed master and may announce nothing, so the client must ask again.</summary>
    private void WaitForFailback(VipProbe probe) => Wait.Until(() =>
    {
        Thread.Sleep(500);
        _cluster.Run(VipCluster.Client, "ip neighbour flush dev eth0");
        return probe.Reaches(1, Delivery) && _cluster.Run(2, $"ip address show to {AgentCluster.Vip}").Trim().Length == 0;
    }, _cluster.Logs);

    /// <summary>The process ends at the first matching change, or with the namespace.</summary>
    private Process WatchAddresses(int host, string pattern) => Process.Start("ip",
        ["netns", "exec", _cluster.Network.Host(host), "bash", "-c", $"exec grep -q '{pattern}' <(exec ip -4 -o monitor address)"]);
}
