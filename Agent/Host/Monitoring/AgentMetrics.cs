using ClusterPortal.Shared.Monitoring;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Monitoring;

/// <summary>One scrape of this agent: the series that the portal has for its node, and those that only the agent knows.</summary>
/// <param name="PortalConnected">Null: the agent works without a portal.</param>
public sealed record AgentMetrics(ReportedNode Node, ClusterTopology? Topology, bool? PortalConnected, long PendingEvents)
{
    public static IReadOnlyList<Metric<AgentMetrics>> Own { get; } =
    [
        new("clusterportal_agent_portal_connected", "1 while the agent is connected to the portal",
            a => a.PortalConnected is { } connected ? [Sample.Of(connected)] : []),
        new("clusterportal_agent_pending_events", "Events that the portal has not stored yet", a => [new(a.PendingEvents)]),
    ];

    public IEnumerable<string> Lines()
    {
        var text = new MetricText();
        return text.Lines(Own, [this], a => a.Node.Identify())
            .Concat(text.Lines([NodeMetrics.GroupEnabled], Topology is null ? [] : [Topology], _ => [("cluster", Node.Cluster)]))
            .Concat(text.Lines(NodeMetrics.All, [Node], n => n.Identify()))
            .Concat(text.End());
    }
}
