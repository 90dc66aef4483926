using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Monitoring;

/// <summary>What a node's report says. The portal and the agent export the same series, so one set of rules serves both.</summary>
public static class NodeMetrics
{
    private const double LateMs = 100;

    /// <value>Exported with the label <c>cluster</c> only.</value>
    public static Metric<ClusterTopology> GroupEnabled { get; } = new("clusterportal_group_enabled",
        "1 unless the group is disabled, unmanaged or empty", topology => EnabledResources.Of(topology).Groups
            .Select(g => Sample.Of(g is { Disabled: false, Unmanaged: not true, Resources.Count: > 0 }, ("group", g.Name))));

    public static IReadOnlyList<Metric<ReportedNode>> All { get; } = [.. Agent(), .. Heartbeats(), .. Groups(), .. Balancing()];

    private static Metric<ReportedNode>[] Agent() =>
    [
        Of("clusterportal_agent_info", "1, with the agent's version", r => [new(1, ("version", r.AgentVersion))]),
        Of("clusterportal_agent_deadlines_total", "Deadlines of the heartbeat loop", r => [Deadlines(r, _ => true)]),
        Of("clusterportal_agent_late_deadlines_total", "Deadlines met more than 100 ms late",
            r => [Deadlines(r, bucket => bucket.UpToMs is null or > LateMs)]),
        Of("clusterportal_node_quorate", "1 if the node's partition has quorum", r => [Sample.Of(r.Membership.Quorate)]),
        Of("clusterportal_node_mode", "1 for online, standby, maintenance or observing", r => [new(1, ("mode", Mode(r)))]),
        Of("clusterportal_node_revision", "The revision that the node runs", r => [new(r.RevisionNumber)]),
        Of("clusterportal_node_warning", "1 for each warning of the node",
            r => r.Warnings.Select(NodeWarning.CodeOf).Distinct(StringComparer.Ordinal).Select(code => new Sample(1, ("code", code)))),
        Of("clusterportal_revisions_refused_total", "Revisions that the agent rejected", r => [Count(r, EventCounters.RevisionsRefused)]),
        Of("clusterportal_fence_device_up", "1 if the fence device answers this node",
            r => r.FenceDevices.Select(d => Sample.Of(d.Ok, ("device", d.Device)))),
        Of("clusterportal_fencings_total", "Fencing of other nodes: done (also when an operator confirmed it) or failed",
            r => [Count(r, EventCounters.Fencings, ("result", "done")), Count(r, EventCounters.FencingFailures, ("result", "failed"))]),
    ];

    private static Metric<ReportedNode>[] Heartbeats() =>
    [
        Of("clusterportal_peer_up", "1 if heartbeats pass both ways", r => r.Peers.Select(p => Sample.Of(p.Up, ("peer", p.Node)))),
        OfPaths("clusterportal_path_up", "1 if the path works both ways", p => p.State == PathState.Up ? 1 : 0),
        OfPaths("clusterportal_path_loss_ratio", "Share of the peer's last 64 packets lost on the path. No series while nothing arrives",
            p => p.LossPercent / 100),
        OfPaths("clusterportal_path_round_trip_seconds", "Round-trip time of the path. No series while nothing arrives",
            p => p.RoundTripMs / 1000),
    ];

    private static Metric<ReportedNode>[] Groups() =>
    [
        Of("clusterportal_group_state", "1 for stopped, starting, started, stopping, failed or blocked",
            r => r.WithWatchedGroups().Groups.Select(g => new Sample(1, ("group", g.Group), ("state", Word(g.State))))),
        Of("clusterportal_group_waiting", "1 for what a group waits for, as the coordinator reports it",
            r => r.Placement.Where(p => p.WaitingFor is not null)
                .Select(p => new Sample(1, ("group", p.Group), ("reason", p.WaitingFor!)))),
        Of("clusterportal_group_recent_failures", "The group's fail count on the node, which a cleanup resets",
            r => r.Groups.Select(g => new Sample(g.FailCount, ("group", g.Group)))),
        Of("clusterportal_group_starts_total", "Starts of groups on the node", r => [Count(r, EventCounters.GroupStarts)]),
        Of("clusterportal_group_failures_total", "Failures of groups on the node", r => [Count(r, EventCounters.GroupFailures)]),
        Of("clusterportal_peering_up", "1 if the BGP session is established",
            r => (r.Routing?.Peerings ?? []).Select(p => Sample.Of(p.IsUp(), ("peering", p.Name)))),
        Of("clusterportal_unannounced_vips", "Routed VIPs that the node holds but does not announce",
            r => [new(r.Routing?.Unannounced.Count)]),
        Of("clusterportal_vip_anycast", "1 for each held VIP that every director announces",
            r => r.Addresses.Where(a => a is { Set: true, Anycast: true }).Select(a => new Sample(1, ("vip", a.Address)))),
        Of("clusterportal_vip_attached", "1 if the cloud has confirmed that it delivers the VIP to the node",
            r => (r.Cloud ?? []).Where(c => c.Address is not null).Select(c => Sample.Of(IsReady(c), ("vip", c.Address!)))),
        Of("clusterportal_probe_port_open", "1 if the owner listens on the group's probe port",
            r => (r.Cloud ?? []).Where(c => c.Address is null).Select(c => Sample.Of(IsReady(c), ("group", c.Group)))),
        Of("clusterportal_vip_held", "1 for each VIP that the node answers for",
            r => r.Addresses.Where(a => a is { Set: true, GateOpen: true }).Select(a => new Sample(1, ("vip", a.Address)))),
    ];

    private static Metric<ReportedNode>[] Balancing() =>
    [
        OfServices("clusterportal_service_connections_total", "Connections that IPVS has scheduled", s => s.Statistics?.Connections),
        OfServices("clusterportal_service_received_bytes_total", "Bytes from clients", s => s.Statistics?.InBytes),
        OfServices("clusterportal_service_sent_bytes_total", "Bytes to clients, which pass the director only with NAT",
            s => s.Statistics?.OutBytes),
        OfServices("clusterportal_service_usable_servers", "Real servers that get new connections, without the fallback server",
            s => s.Destinations.Count(d => d is { Weight: > 0, Fallback: false })),
        OfChecks("clusterportal_real_server_up", "0 if health checks have taken the real server out. No series before the first result",
            c => c.State switch { CheckState.Unknown => null, CheckState.Down => 0, _ => 1 }),
        OfChecks("clusterportal_real_server_certificate_expiry_timestamp_seconds", "When the real server's certificate expires",
            c => c.CertificateEnds?.ToUnixTimeSeconds()),
        OfServers("clusterportal_real_server_weight", "The real server's weight. No series once it has left the IPVS table",
            d => d.Weight),
        OfServers("clusterportal_real_server_active_connections", "Established connections", d => d.ActiveConnections),
        OfServers("clusterportal_real_server_connections_total", "Connections sent to the real server", d => d.Statistics?.Connections),
    ];

    private static Metric<ReportedNode> Of(string name, string help, Func<NodeReport, IEnumerable<Sample>> read) =>
        new(name, help, node => read(node.Report));

    private static Metric<ReportedNode> OfPaths(string name, string help, Func<PathReport, double?> read) => Of(name, help,
        r => r.Peers.SelectMany(peer => peer.Paths.Select(p => new Sample(read(p), ("peer", peer.Node), ("path", p.Path)))));

    private static Metric<ReportedNode> OfServices(string name, string help, Func<ServiceReport, double?> read) =>
        Of(name, help, r => Managed(r).Select(s => new Sample(read(s), ("service", s.Name!))));

    private static Metric<ReportedNode> OfServers(string name, string help, Func<DestinationReport, double?> read) => Of(name, help,
        r => Managed(r).SelectMany(s => s.Destinations.Select(d => new Sample(read(d), ("service", s.Name!), ("server", d.Remote)))));

    private static Metric<ReportedNode> OfChecks(string name, string help, Func<CheckReport, double?> read) =>
        Of(name, help, r => r.Checks.Select(c => new Sample(read(c), ("service", c.Service), ("server", c.RealServer))));

    /// <summary>Other programs, such as kube-proxy, may add and remove any number of services.</summary>
    private static IEnumerable<ServiceReport> Managed(NodeReport report) => report.Table.Services.Where(s => s.Name is not null);

    private static Sample Count(NodeReport report, string counter, params (string Name, string Value)[] labels) =>
        new(report.Counters.TryGetValue(counter, out var count) ? count : null, labels);

    private static Sample Deadlines(NodeReport report, Func<LatenessBucket, bool> which) =>
        new(report.LoopLateness.Count == 0 ? null : report.LoopLateness.Where(which).Sum(b => (double)b.Count));

    private static bool IsReady(CloudReport report) => report.State == CloudState.Ready;

    private static string Mode(NodeReport report) => report switch
    {
        { CutOver.Observing: true } => "observing",
        { Membership.Maintenance: true } => "maintenance",
        { Membership.Standby: true } => "standby",
        _ => "online",
    };

    private static string Word(GroupState state) => state switch
    {
        GroupState.Stopped => "stopped",
        GroupState.Starting => "starting",
        GroupState.Started => "started",
        GroupState.Stopping => "stopping",
        GroupState.Failed => "failed",
        _ => "blocked",
    };
}
