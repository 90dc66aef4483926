using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Traffic;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Server.Tests.Traffic;

/// <summary>Two directors whose owner forwards 100 connections a second to one real server.</summary>
internal sealed class Directors(Guid cluster, DateTimeOffset start)
{
    public const string Server = "192.0.2.21:80";

    private readonly DateTimeOffset _start = start;

    public DateTimeOffset Now { get; private set; } = start;

    public string Owner { get; set; } = "lb1";

    /// <value>Connections that each has counted; the standby was the owner once.</value>
    public Dictionary<string, ulong> Counted { get; } = new(StringComparer.Ordinal) { ["lb1"] = 5_000_000, ["lb2"] = 70_000_000 };

    public HashSet<string> Silent { get; } = new(StringComparer.Ordinal);

    public Func<NodeReport, NodeReport> Change { get; set; } = report => report;

    public Func<TrafficMeter, string, bool> IsSampled { get; set; } = (_, _) => true;

    /// <summary>Samples, and then lets ten seconds pass, so many times.</summary>
    public void Run(int samples, params TrafficMeter[] meters)
    {
        for (var i = 0; i < samples; i++)
        {
            var status = Status();
            foreach (var meter in meters)
                meter.Sample([status], Now, (_, node) => IsSampled(meter, node));
            Now = Now.AddSeconds(TrafficMeter.SampleSeconds);
            Counted[Owner] += 100 * TrafficMeter.SampleSeconds;
        }
    }

    public IReadOnlyList<TrafficRow> Rows(TrafficMeter meter) => meter.Drain(Now);

    private ClusterStatus Status()
    {
        var status = Pictures.Healthy(Samples.Topology("c"), Owner);
        return status with
        {
            Cluster = status.Cluster with { Id = cluster },
            Nodes = [.. status.Nodes.Select(n => Counted.ContainsKey(n.Name) && !Silent.Contains(n.Name)
                ? n with { ReportedAt = Now, Report = Change(Report(n.Report!)) }
                : n with { Connected = false })],
        };
    }

    private NodeReport Report(NodeReport report)
    {
        var count = Counted[report.Node];
        var counters = new IpvsStatistics { Connections = count, InPackets = count * 5, InBytes = count * 400 };
        var server = new DestinationReport { Remote = Server, Forward = "Route", ActiveConnections = 30, Statistics = counters };
        var service = new ServiceReport { Name = "http", Protocol = "TCP", Local = "192.0.2.100:80", Scheduler = "wlc" };
        service = service with { Statistics = counters, ReadAt = Now, Destinations = [server] };
        return report with
        {
            At = Now,
            UptimeMs = (long)(Now - _start).TotalMilliseconds,
            Table = new() { Kind = TableKind.Kernel, Services = [service] },
            Checks = [new() { Service = "http", RealServer = Server, State = CheckState.Up, DurationMs = 2.5 }],
        };
    }
}
