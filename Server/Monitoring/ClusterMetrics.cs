using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;

namespace ClusterPortal.Server.Monitoring;

/// <summary>What the portal concludes from all reports and events of a cluster.</summary>
public static class ClusterMetrics
{
    public static IReadOnlyList<Metric<ScrapedCluster>> All { get; } =
    [
        .. VerdictMetrics.All.Select(metric => new Metric<ScrapedCluster>(metric.Name, metric.Help, c => metric.Read(c.View))),
        new("clusterportal_nodes", "Nodes in the topology", c => [new(c.Summary.NodesTotal)]),
        new("clusterportal_nodes_up", "Nodes in a partition with quorum. While other software runs the cluster: those that report",
            c => [new(c.Summary.NodesUp)]),
        new("clusterportal_agents_connected", "Agents of nodes that are connected", c => [new(c.Summary.AgentsConnected)]),
        new("clusterportal_revision", "The newest revision", c => [new(c.Summary.Cluster.Revision)]),
        new("clusterportal_agents_on_revision", "Agents that have applied the newest revision", c => [new(c.Summary.AgentsOnRevision)]),
        new("clusterportal_vip_owner", "1 for the node that answers for the VIP. No series without one",
            c => c.Summary.Addresses.Where(a => a.Node is not null).Select(a => new Sample(1, ("vip", a.Address), ("node", a.Node!)))),
        new(NodeMetrics.GroupEnabled.Name, NodeMetrics.GroupEnabled.Help, c => NodeMetrics.GroupEnabled.Read(c.Status.Topology)),
        OfNodes("clusterportal_node_up", "1 if the enrolled node counts in clusterportal_nodes_up. No series while no node reports", IsUp),
        OfNodes("clusterportal_node_reporting", "1 while the portal has a current report", (c, n) => c.View.IsReporting(n.Name) ? 1 : 0),
        OfNodes("clusterportal_node_report_age_seconds", "Time since the node's last report. No series until this portal has had one",
            (c, n) => n.ReportedAt is { } at ? Math.Round(Math.Max(0, (c.Now - at).TotalSeconds), 3) : null),
        new("clusterportal_failovers_total",
            "Moves to another node, planned ones too, since this portal's first scrape. Groups that move for one reason count once",
            c => [new(c.Failovers)]),
        OfLastFailovers("clusterportal_last_failover_timestamp_seconds", "When the group's last move began, among the cluster's last 20",
            s => s.StartedAt.ToUnixTimeMilliseconds()),
        OfLastFailovers("clusterportal_last_failover_duration_seconds",
            "From the last heartbeat or the command until the group ran elsewhere",
            s => FailoverTally.TakeOver(s)?.AtMs),
        OfLastFailovers("clusterportal_last_failover_gap_seconds", "The downtime that a probe measured", s => s.ClientGapMs),
        OfLastFailovers("clusterportal_last_failover_downtime_seconds", "The measured downtime, or else the high end of its range",
            s => s.DowntimeMs),
        OfReadiness("clusterportal_failover_ready",
            "1 if the cluster would survive any single failure. No series without groups or reports",
            r => r.Word == FailoverReadiness.Survives ? 1 : 0),
        OfReadiness("clusterportal_failover_risks", "Single failures that the cluster would not survive",
            r => r.Risks.DistinctBy(risk => (risk.Failure, risk.Name)).Count()),
        new("clusterportal_alerts_open", "Open alerts by kind",
            c => c.Status.Alerts.Open.CountBy(a => a.Kind, StringComparer.Ordinal).Select(k => new Sample(k.Value, ("kind", k.Key)))),
        new("clusterportal_alerts_undelivered",
            "Messages that are retrying, or that failed in the last 24 hours with no later delivery to that recipient",
            c => [new(c.Undelivered?.Retrying, ("state", "retrying")), new(c.Undelivered?.Failed, ("state", "failed"))]),
    ];

    /// <value>A gauge that is named and counted like a histogram's buckets. It stays because it was released.</value>
    public static Metric<ScrapedCluster> Lateness { get; } = new("clusterportal_agent_loop_lateness_seconds_bucket",
        "Deprecated. Deadlines that a node's agent met no later than le since its start", c => c.Status.Nodes.SelectMany(Buckets));

    private static Metric<ScrapedCluster> OfNodes(string name, string help, Func<ScrapedCluster, NodeStatus, double?> read) =>
        new(name, help, c => c.Status.Nodes.Where(n => n.Enrolled).Select(n => new Sample(read(c, n), ("node", n.Name))));

    private static Metric<ScrapedCluster> OfLastFailovers(string name, string help, Func<FailoverStory, double?> milliseconds) =>
        new(name, help, c => c.Status.Failovers.Where(FailoverTally.HasMoved)
            .DistinctBy(s => s.Group, StringComparer.Ordinal).Select(s => new Sample(milliseconds(s) / 1000, ("group", s.Group))));

    private static Metric<ScrapedCluster> OfReadiness(string name, string help, Func<FailoverReadiness, double> read) =>
        new(name, help, c => c.Status.Readiness is { FromTopologyOnly: false, Word: not FailoverReadiness.NoGroups } readiness
            ? [new(read(readiness))]
            : []);

    /// <summary>Unknown while the portal hears no node.</summary>
    private static double? IsUp(ScrapedCluster cluster, NodeStatus node)
    {
        if (cluster.View.Reports.Count == 0)
            return null;
        return cluster.View.IsUp(node.Name) ? 1 : 0;
    }

    private static IEnumerable<Sample> Buckets(NodeStatus node)
    {
        long met = 0;
        foreach (var bucket in node.Report?.LoopLateness ?? [])
        {
            var le = bucket.UpToMs is { } ms ? (ms / 1000).ToString(CultureInfo.InvariantCulture) : "+Inf";
            yield return new(met += bucket.Count, ("le", le), ("node", node.Name));
        }
    }
}
