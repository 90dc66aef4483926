namespace ClusterPortal.Shared.Contracts;

/// <summary>One node's own picture of the cluster at one moment: what it sees, runs and holds. Durations are as of <see cref="At"/>.</summary>
public sealed record NodeReport
{
    /// <value>The reporting node.</value>
    public required string Node { get; init; }

    /// <value>Tells this run of the agent from earlier ones.</value>
    public required string Incarnation { get; init; }

    /// <value>Rises with every report of one incarnation.</value>
    public required long Sequence { get; init; }

    /// <value>The node's wall clock, for display only.</value>
    public required DateTimeOffset At { get; init; }

    /// <value>The release of the node's agent.</value>
    public required string AgentVersion { get; init; }

    /// <value>How long the agent has been running.</value>
    public long UptimeMs { get; init; }

    /// <value>The most groups that this agent supports; null only in snapshots of 0.1.0.</value>
    public int? MaxGroups { get; init; }

    /// <value>The watchdog resets the machine this long after it was last fed; null: it has no watchdog.</value>
    public long? WatchdogMs { get; init; }

    /// <value>The revision of the topology that the node uses.</value>
    public long RevisionNumber { get; init; }

    /// <value>That revision's hash.</value>
    public string RevisionHash { get; init; } = "";

    /// <value>Its partition, quorum and lease.</value>
    public MembershipReport Membership { get; init; } = new();

    /// <value>How it hears each other node.</value>
    public IReadOnlyList<PeerReport> Peers { get; init; } = [];

    /// <value>The state of the groups on this node.</value>
    public IReadOnlyList<GroupReport> Groups { get; init; } = [];

    /// <value>The coordinator's plan with its reasons; empty elsewhere.</value>
    public IReadOnlyList<PlacementReport> Placement { get; init; } = [];

    /// <value>The state of the VIPs on this node.</value>
    public IReadOnlyList<AddressReport> Addresses { get; init; } = [];

    /// <value>Its IPVS table.</value>
    public TableReport Table { get; init; } = new();

    /// <value>Its latest health check of each real server.</value>
    public IReadOnlyList<CheckReport> Checks { get; init; } = [];

    /// <value>Whether it reaches each ping group.</value>
    public IReadOnlyList<PingReport> Pings { get; init; } = [];

    /// <value>What this node sees when it tests the VIPs as a client; null only in snapshots before 0.4.0.</value>
    public IReadOnlyList<VipObservation>? Observations { get; init; }

    /// <value>How clients' connections to its VIPs fare; null: it has seen no client lately.</value>
    public IReadOnlyList<TrafficReport>? Traffic { get; init; }

    /// <value>Its routes. Null: it may hold no VIP, or has too many routes to compare.</value>
    public IReadOnlyList<RouteReport>? Routes { get; init; }

    /// <value>Its tests of other nodes' ports. Null: it has no result.</value>
    public IReadOnlyList<PortTest>? PortTests { get; init; }

    /// <value>The state of its BGP daemon. Null: the node may hold no routed VIP.</value>
    public RoutingReport? Routing { get; init; }

    /// <value>The probe ports and attached VIPs of the groups that run here; null: none.</value>
    public IReadOnlyList<CloudReport>? Cloud { get; init; }

    /// <value>This node's running copies of coordinated clones; null: none.</value>
    public IReadOnlyList<CopyReport>? Copies { get; init; }

    /// <value>The attributes of all nodes and of the cluster; null: there are none, or this node has no quorum to confirm them.</value>
    public IReadOnlyList<AttributeReport>? Attributes { get; init; }

    /// <value>Services, mounts, machines and routes that run here, or could not be stopped.</value>
    public IReadOnlyList<ResourceReport> Resources { get; init; } = [];

    /// <value>The last failed start, stop or check of each resource since the agent started, at most 64; null: none.</value>
    public IReadOnlyList<ResourceReport>? ResourceFailures { get; init; }

    /// <value>The last measured start and stop of each resource that is neither VIP nor director, at most 256; null: none.</value>
    public IReadOnlyList<ResourceTime>? ResourceTimes { get; init; }

    /// <value>The node conditions of the groups that this node may run.</value>
    public IReadOnlyList<ConditionReport> Conditions { get; set; } = [];

    /// <value>Whether the fence devices of the other nodes would answer this one.</value>
    public IReadOnlyList<FenceReport> FenceDevices { get; init; } = [];

    /// <value>The agent's counters by name, such as those of rejected packets and late loops.</value>
    public IReadOnlyDictionary<string, long> Counters { get; init; } = new SortedDictionary<string, long>(StringComparer.Ordinal);

    /// <value>How late the agent's loop met its deadlines, since its start: what a busy or paused machine does to its heartbeats.</value>
    public IReadOnlyList<LatenessBucket> LoopLateness { get; init; } = [];

    /// <value>What is not as it should be, e.g. <c>no-netdev-gate</c>, <c>no-ip-vs</c>, <c>loop-late</c>.</value>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedWarnings
    {
        get => KeyedText.Of(Warnings);
        init => Warnings = KeyedText.Link(Warnings, value);
    }

    /// <value>Ids of the heartbeat keys it holds; the first is the one it sends with.</value>
    public IReadOnlyList<int> KeyIds { get; init; } = [];

    /// <value>What the agent finds out about its machine, looked at once a minute.</value>
    public IReadOnlyList<PreflightFinding> Preflight { get; init; } = [];

    /// <value>The progress of a take-over. Null: the node does not observe, and has no predecessor to hand back to.</value>
    public CutOverReport? CutOver { get; init; }
}

/// <param name="UpToMs">Upper bound of the lateness; the lower one is that of the bucket before. Null: no bound.</param>
/// <param name="Count">Deadlines met that late.</param>
public sealed record LatenessBucket(double? UpToMs, long Count);

/// <param name="Device">The fence device's name.</param>
/// <param name="Ok">The device passed this node's test.</param>
/// <param name="Detail">Why it would not work.</param>
/// <param name="At">When it was tested.</param>
public sealed record FenceReport(string Device, bool Ok, string Detail, DateTimeOffset At)
{
    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

/// <param name="Group">The ping group's name.</param>
/// <param name="Reachable">At least one of its addresses answers.</param>
/// <param name="RoundTripMs">How long an answer took; null: not measured.</param>
public sealed record PingReport(string Group, bool Reachable, double? RoundTripMs);
