using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Server.Monitoring;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Manual.References;

/// <summary>The tables of metrics. Labels are declared nowhere, so they are read from a cluster that has one of everything.</summary>
internal static class MetricReference
{
    private static readonly ClusterTopology Web = Samples.Topology("web");

    private static readonly NodeReport Report = Pictures.Report(Web, "lb1", "lb1").Directing(Web.VirtualServices[0]) with
    {
        Warnings = [NodeWarning.LoopLate],
        Addresses = [new() { Address = "192.0.2.100", Set = true, GateOpen = true, Anycast = true }],
        Peers = [new() { Node = "lb2", Up = true, Paths = [new() { Path = "lan", State = PathState.Up }] }],
        FenceDevices = [new("ipmi", Ok: false, "", Pictures.Now)],
        Checks = [new() { Service = "http", RealServer = "192.0.2.22:80", State = CheckState.Down }],
        Placement = [new() { Group = "vip", WaitingFor = "start" }],
        Routing = new(Answers: true, [new("router", "192.0.2.1", "Established")], [], []),
        Cloud = [new("vip", "192.0.2.100", CloudState.Ready), new("vip", Address: null, CloudState.Ready)],
    };

    private static readonly ClusterStatus Status = Pictures.Healthy(Web, "lb1").With("lb1", _ => Report) with
    {
        Readiness = new(FailoverReadiness.Survives, 1, 1, []),
        Alerts = new([new(ProblemCode.NodeLost, "lb2", Pictures.Now, new Dictionary<string, string>(StringComparer.Ordinal))], []),
        Failovers =
        [
            new()
            {
                Id = 1, Group = "vip", Cause = OrderCause.Move, StartedAt = Pictures.Now, From = "lb2", To = "lb1",
                Phases = [new("take-over", null!, [], 0, 0)],
            },
        ],
    };

    public static string Portal() => Table(Rows(PortalMetrics.Own, new(DatabaseUp: true, SignInFailures: 0))
        .Concat(Rows(ClusterMetrics.All, new(Status, Pictures.Now, 0, Undelivered: null), "cluster")));

    public static string Node() => Table(Rows(NodeMetrics.All, new("web", "lb1", Report)));

    public static string AgentOnly() =>
        Table(Rows(AgentMetrics.Own, new(new("web", "lb1", Report), Web, PortalConnected: true, 0), "cluster", "node"));

    private static string Table(IEnumerable<string[]> rows) => Markup.Table(["Name", "Labels", "Value"], rows);

    private static IEnumerable<string[]> Rows<T>(IEnumerable<Metric<T>> metrics, T subject, params string[] identity) =>
        from metric in metrics
        let series = metric.Read(subject).FirstOrDefault()
            ?? throw new InvalidOperationException($"Give the cluster in {nameof(MetricReference)} a series of {metric.Name}.")
        select new[] { $"`{metric.Name}`", string.Join(", ", identity.Concat(series.Labels.Select(label => label.Name))), metric.Help };
}
