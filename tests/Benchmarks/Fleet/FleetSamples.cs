using ClusterPortal.Server.Tests;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>A cluster of directors, and their reports: about 5.5 kB with five nodes and one service of four real servers.</summary>
internal static class FleetSamples
{
    private const string Owner = "n1";
    private const string Address = "192.0.2.100";

    private static readonly string[] Checks = ["name", "resolution", "ports", "time", "kernel", "modules", "daemons", "resources"];
    private static readonly double?[] Lateness = [0.1, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, null];

    /// <param name="weight">Of the first service's first real server.</param>
    public static ClusterTopology Topology(string name, int nodes, int services = 1, int servers = 4, int weight = 1) => new()
    {
        Name = name,
        Nodes = [.. Enumerable.Range(1, nodes)
            .Select(i => new Node { Name = $"n{i}", Roles = [NodeRole.Director], Addresses = [new NodeAddress("lan", $"192.0.2.{i}")] })],
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
        Groups =
            [new() { Name = "vip", Resources = [new IpResource { Name = "ip", Address = Address }, new DirectorResource { Name = "table" }] }],
        VirtualServices = [.. Enumerable.Range(0, services).Select(i => new VirtualService
        {
            Name = $"s{i}",
            Group = "vip",
            Address = Address,
            Port = 1_000 + i,
            RealServers = [.. Enumerable.Range(0, servers)
                .Select(j => new RealServer { Address = $"192.0.2.{201 + j}", Weight = i + j == 0 ? weight : 1 })],
        })],
    };

    /// <summary>A healthy node's state; <see cref="Grown"/> adds the counters.</summary>
    public static NodeReport Report(ClusterTopology topology, string node)
    {
        var bare = Pictures.Report(topology, node, Owner);
        var service = topology.VirtualServices[0];
        var servers = service.RealServers.Select(s => $"{s.Address}:{service.Port}").ToList();
        var row = new ServiceReport
        {
            Name = service.Name,
            Protocol = "TCP",
            Local = $"{Address}:{service.Port}",
            Scheduler = "wlc",
            Destinations = [.. servers.Select(s => new DestinationReport { Remote = s, Forward = "Route", Weight = 1 })],
        };
        List<CandidateReport> candidates =
            [.. topology.Nodes.Select(n => new CandidateReport(n.Name, n.Name == Owner ? "chosen" : "possible", 0, "lower-score"))];
        return bare with
        {
            Peers = [.. bare.Peers.Select(p => p with { Paths = [new PathReport { Path = "lan", State = PathState.Up }] })],
            Placement = node == Owner ? [new PlacementReport { Group = "vip", Target = Owner, Candidates = candidates }] : [],
            Addresses = [new AddressReport { Address = Address, Interface = "eth0", Set = node == Owner, GateOpen = node == Owner }],
            Table = new() { Kind = TableKind.Kernel, Services = [row] },
            Checks = [.. servers
                .Select(s => new CheckReport { Service = service.Name, RealServer = s, State = CheckState.Up, Detail = "http 200" })],
            KeyIds = [1],
            Preflight = [.. Checks.Select(c => new PreflightFinding(c, "good", "heartbeats arrive on every path"))],
        };
    }

    /// <summary>The same state with other counters, ages and measurements.</summary>
    public static NodeReport Grown(NodeReport report, long sequence)
    {
        var (now, ms, count) = (DateTimeOffset.UtcNow, 100 + (sequence % 1_000 * 0.375), (ulong)(1_000_000 + sequence));
        var statistics =
            new IpvsStatistics { Connections = count, InPackets = 9 * count, InBytes = 900 * count, ConnectionsPerSecond = 120 };
        PathReport Measured(PathReport p) =>
            p with { LastHeardMs = ms, RoundTripMs = 0.7144, JitterMs = 0.1316, LossPercent = 0, Received = sequence };
        ServiceReport Counted(ServiceReport s) => s with
        {
            ReadAt = now,
            Statistics = statistics,
            Destinations = [.. s.Destinations.Select(d => d with { Statistics = statistics })],
        };
        return report with
        {
            Sequence = sequence,
            At = now,
            UptimeMs = sequence * 1_000,
            Membership = report.Membership with { LeaseRemainingMs = 2_000 + ms },
            Peers = [.. report.Peers.Select(p => p with { LastHeardMs = ms, Paths = [.. p.Paths.Select(Measured)] })],
            Table = report.Table with { Services = [.. report.Table.Services.Select(Counted)] },
            Checks = [.. report.Checks.Select(c => c with { Since = Pictures.Now, At = now, DurationMs = ms })],
            Counters = new Dictionary<string, long>(StringComparer.Ordinal) { ["heard"] = 4 * sequence, ["heartbeats-sent"] = sequence },
            LoopLateness = [.. Lateness.Select(upTo => new LatenessBucket(upTo, sequence))],
        };
    }
}
