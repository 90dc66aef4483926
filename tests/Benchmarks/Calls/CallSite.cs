using System.Diagnostics;
using ClusterPortal.Benchmarks.Agents;
using ClusterPortal.Benchmarks.Checks;
using ClusterPortal.Benchmarks.Fleet;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Calls;

/// <summary>A pair of real agents, and a host that answers for all real servers. It runs alone until a portal adopts it.</summary>
internal sealed class CallSite(CallLoad load, string portalProgram) : IAsyncDisposable
{
    private static readonly int[] Hosts = [1, 2];
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestWaitForQuiet = TimeSpan.FromSeconds(5);

    private readonly AgentCluster _cluster = new(hosts: 2) { Wrapper = _ => ["env", "CLUSTERPORTAL_SIMULATE_IPVS=1"] };
    private readonly AdoptingPortal _portal = new(portalProgram, "--Api:RequestsPerSecond", "10000");
    private SimulatedFleet? _fleet;
    private bool _hasPortal;
    private int _weight = CallLoad.Weight;

    public BenchPortal Portal => _portal.Portal;

    /// <value>Of the agents and the portal, so far.</value>
    public double CpuMs => Hosts.Sum(host => _cluster[host].TotalProcessorTime.TotalMilliseconds) + (_hasPortal ? Portal.CpuMs : 0);

    public IEnumerable<string> KeepalivedFiles => Hosts.Select(host => PathOf($"n{host}/keepalived.conf"));

    public string NodeState => _cluster.StateOf(1);

    public string PathOf(string name) => _cluster.PathOf(name);

    /// <summary>One that no real server has had, so that setting it is a change.</summary>
    public int NewWeight() => ++_weight;

    /// <summary>Runs a shell line on the first node.</summary>
    public void OnNode(string line) => _cluster.Run(1, line);

    public void Start()
    {
        foreach (var (host, file) in Hosts.Zip(KeepalivedFiles))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, KeepalivedConf.Of(load, host));
        }

        StartRealServers();
        File.WriteAllText(PathOf("first.json"), CanonicalJson.Write(load.Topology()));
        _cluster.Command(1, $"init --node n1 -f {PathOf("first.json")}");
        _cluster.Start(1);
        _cluster.Until(() => _cluster.TryReport(1) is not null, "n1 does not start");
        _cluster.Command(2, $"join < {NodeState}/standalone/join-secret");
        _cluster.Start(2);
        Wait.Until(Serves, _cluster.Logs, pauseMs: 1_000);
    }

    public async Task AdoptAsync()
    {
        await _portal.StartAsync();
        _hasPortal = true;
        if (load.OtherClusters > 0)
        {
            _fleet = new(new FleetOptions { Agents = 2 * load.OtherClusters, Nodes = 2, Servers = load.Services * load.Servers });
            await _fleet.StartAsync(Portal, _portal.Database, CancellationToken.None);
        }

        await _portal.AdoptAsync(_cluster);
        await QuietAsync();
    }

    /// <summary>Waits until agents and portal use less than half a processor, so that no call pays for the one before.</summary>
    public async Task QuietAsync()
    {
        var began = Stopwatch.GetTimestamp();
        double before;
        do
        {
            before = CpuMs;
            await Task.Delay(Glance);
        }
        while (CpuMs - before > Glance.TotalMilliseconds / 2 && Stopwatch.GetElapsedTime(began) < LongestWaitForQuiet);
    }

    public async ValueTask DisposeAsync()
    {
        if (_fleet is not null)
            await _fleet.DisposeAsync();
        _cluster.Dispose();
        await _portal.DisposeAsync();
    }

    private void StartRealServers()
    {
        var servers = _cluster.Network.Client;
        var program = $"{Environment.ProcessPath} {typeof(CallSite).Assembly.Location}";
        _cluster.Run(servers, $"ip route add local {CallLoad.ServerNetwork} dev lo");
        _cluster.Run(servers, $"{program} answer {ChecksBenchmark.Port} >/dev/null 2>&1 &");
        foreach (var host in Hosts)
            _cluster.Run(host, $"ip route add {CallLoad.ServerNetwork} via 10.88.0.{servers}");
        Wait.Until(() => _cluster.Run(servers, "ss -Hlt | wc -l").Trim() == $"{AnsweringServer.Ports}", () => "no servers", pauseMs: 200);
    }

    private bool Serves()
    {
        var reports = Hosts.Select(_cluster.TryReport).ToList();
        return reports.TrueForAll(report => report?.Checks.Count(check => check.State == CheckState.Up) == load.Services * load.Servers)
            && reports.Exists(report => report?.Groups is [{ State: GroupState.Started }]);
    }
}
