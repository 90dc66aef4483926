using ClusterPortal.Shared.Monitoring;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Monitoring;

/// <summary>One scrape of this agent: the series that the portal has for its node, and those that only the agent knows.</summary>
/// <param name="PortalConnected">Null: the agent works without a portal.</param>
public sealed record AgentMetrics(ReportedNode Node, ClusterTopology? Topology, bool? PortalConnected, long PendingEvents)
{
    public static IReadOnlyList<Metric<AgentMetrics>> Own { get; } =
    [
        new("clusterportal_agent_portal_connected", "1 while the agent is connected to the portal. No series without a portal",
            a => a.PortalConnected is { } connected ? [Sample.Of(connected)] : []),
        new("clusterportal_agent_pending_events", "Events that the portal has not stored yet", a => [new(a.PendingEvents)]),
    ];

    /// <value>Null while a portal judges the cluster, so that sums do not count its problems twice.</value>
    public ClusterView? View { get; init; }

    public IEnumerable<string> Lines()
    {
        var text = new MetricText();
        return text.Lines(Own, [this], a => a.Node.Identify())
            .Concat(text.Lines([NodeMetrics.GroupEnabled], Topology is null ? [] : [Topology], _ => [("cluster", Node.Cluster)]))
            .Concat(text.Lines(NodeMetrics.All, [Node], n => n.Identify()))
            .Concat(text.Lines(VerdictMetrics.All, View is null ? [] : [View], _ => Node.Identify()))
            .Concat(text.End());
    }
}
