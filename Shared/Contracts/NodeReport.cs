using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>One node's own picture of the cluster at one moment: what it sees, runs and holds. Durations are as of <see cref="At"/>.</summary>
public sealed record NodeReport
{
    public required string Node { get; init; }

    public required string Incarnation { get; init; }

    /// <value>Rises with every report of one incarnation.</value>
    public required long Sequence { get; init; }

    /// <value>The node's wall clock, for display only.</value>
    public required DateTimeOffset At { get; init; }

    public required string AgentVersion { get; init; }

    public long UptimeMs { get; init; }

    /// <value>The most groups that this agent supports; null: 64, as in the first release.</value>
    public int? MaxGroups { get; init; }

    /// <value>The watchdog resets the machine this long after it was last fed; null: none, or an agent of the first release.</value>
    public long? WatchdogMs { get; init; }

    public long RevisionNumber { get; init; }

    public string RevisionHash { get; init; } = "";

    public MembershipReport Membership { get; init; } = new();

    public IReadOnlyList<PeerReport> Peers { get; init; } = [];

    public IReadOnlyList<GroupReport> Groups { get; init; } = [];

    /// <value>The coordinator's plan with its reasons; empty elsewhere.</value>
    public IReadOnlyList<PlacementReport> Placement { get; init; } = [];

    public IReadOnlyList<AddressReport> Addresses { get; init; } = [];

    public TableReport Table { get; init; } = new();

    public IReadOnlyList<CheckReport> Checks { get; init; } = [];

    public IReadOnlyList<PingReport> Pings { get; init; } = [];

    /// <value>Services, mounts, machines and routes that run here, or could not be stopped.</value>
    public IReadOnlyList<ResourceReport> Resources { get; init; } = [];

    /// <value>The last failed start, stop or check of each resource since the agent started, at most 64; null: none.</value>
    public IReadOnlyList<ResourceReport>? ResourceFailures { get; init; }

    /// <value>The node conditions of the groups that this node may run.</value>
    public IReadOnlyList<ConditionReport> Conditions { get; set; } = [];

    /// <value>Whether the fence devices of the other nodes would answer this one.</value>
    public IReadOnlyList<FenceReport> FenceDevices { get; init; } = [];

    /// <value>e.g. packets with a bad tag, replayed, of another cluster; late loops; by name.</value>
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

    /// <value>Null: the node does not observe, and has no predecessor to hand back to.</value>
    public CutOverReport? CutOver { get; init; }
}

/// <summary>Whether a machine is ready to be a node.</summary>
/// <param name="Check">One of <see cref="PreflightCheck"/>.</param>
/// <param name="Grade">good, warn or bad.</param>
/// <param name="Detail">What was found and what to do, in English.</param>
public sealed record PreflightFinding(string Check, string Grade, string Detail)
{
    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

/// <summary>What is looked at before a machine is a node.</summary>
public static class PreflightCheck
{
    /// <summary>It calls itself as its node is called.</summary>
    public const string Name = "name";

    /// <summary>The names of all nodes resolve there.</summary>
    public const string Resolution = "resolution";

    /// <summary>Its heartbeat paths are open, and bring the packets of the others.</summary>
    public const string Ports = "ports";

    /// <summary>Its clock is synchronised.</summary>
    public const string Time = "time";

    /// <summary>It can guard addresses (nftables, families inet and arp).</summary>
    public const string Kernel = "kernel";

    /// <summary>Directors alone: ip_vs is there.</summary>
    public const string Modules = "modules";

    /// <summary>Nodes with a DRBD clone: its fencing policy, handler and protocol protect acknowledged writes.</summary>
    public const string Drbd = "drbd";

    /// <summary>No predecessor runs beside the agent.</summary>
    public const string Daemons = "daemons";

    /// <summary>Nodes with a watchdog alone: systemd leaves that device to the agent.</summary>
    public const string Watchdog = "watchdog";

    /// <summary>The scripts, units and agents of the resources that it may run are installed.</summary>
    public const string Resources = "resources";
}

/// <param name="UpToMs">Upper bound of the lateness; the lower one is that of the bucket before. Null: no bound.</param>
/// <param name="Count">Deadlines met that late.</param>
public sealed record LatenessBucket(double? UpToMs, long Count);

/// <summary>View, partition, quorum and lease as this node has them.</summary>
public sealed record MembershipReport
{
    /// <value>The partition this node computes, itself included.</value>
    public IReadOnlyList<string> Partition { get; init; } = [];

    public int Votes { get; init; }

    /// <value>How many votes make quorum.</value>
    public int VotesNeeded { get; init; }

    public int VotesTotal { get; init; }

    public bool Quorate { get; init; }

    /// <value>Null when no view is installed. Without quorum: the best of the partition, for display.</value>
    public string? Coordinator { get; init; }

    /// <value>0: none accepted.</value>
    public long ViewTerm { get; init; }

    public IReadOnlyList<string> ViewMembers { get; init; } = [];

    public bool ViewInstalled { get; init; }

    public bool MayRun { get; init; }

    /// <value>What is left of the right to run.</value>
    public double LeaseRemainingMs { get; init; }

    /// <value>What is left of this node's promises to nodes outside its view.</value>
    public IReadOnlyDictionary<string, double> PromisesMs { get; init; } = new SortedDictionary<string, double>(StringComparer.Ordinal);

    /// <value>Nodes that the topology no longer names and that may still run something; null: none.</value>
    public IReadOnlyList<string>? Removed { get; init; }

    public bool Standby { get; init; }

    public bool Maintenance { get; init; }
}

public sealed record PeerReport
{
    public required string Node { get; init; }

    /// <value>Heard both ways within deadtime.</value>
    public bool Up { get; init; }

    /// <value>Null: never.</value>
    public double? LastHeardMs { get; init; }

    public long Missed { get; init; }

    /// <value>Its last known incarnation; 0: none. Only for use inside the agent.</value>
    [JsonIgnore]
    public ulong Life { get; init; }

    public IReadOnlyList<PathReport> Paths { get; init; } = [];
}

/// <summary>One path to one peer, as this node hears it; the peer's own report tells the other direction.</summary>
public sealed record PathReport
{
    public required string Path { get; init; }

    public PathState State { get; init; }

    public double? LastHeardMs { get; init; }

    public double? RoundTripMs { get; init; }

    /// <value>How much the round trip varies, smoothed over sixteen packets (RFC 3550 section 6.4.1).</value>
    public double? JitterMs { get; init; }

    /// <value>Of the peer's latest 64 packets, those that did not come by this path.</value>
    public double? LossPercent { get; init; }

    public long Received { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<PathState>))]
public enum PathState
{
    /// <summary>Nothing was ever heard.</summary>
    [JsonStringEnumMemberName("unknown")] Unknown,
    [JsonStringEnumMemberName("up")] Up,

    /// <summary>This node hears the peer; the peer does not hear this node.</summary>
    [JsonStringEnumMemberName("receive-only")] ReceiveOnly,
    [JsonStringEnumMemberName("down")] Down,
}

public sealed record GroupReport
{
    public required string Group { get; init; }

    public GroupState State { get; init; }

    public int FailCount { get; init; }

    /// <value>The resource that failed last; null without failures, or if an earlier agent process counted them.</value>
    public string? FailedResource { get; init; }

    /// <value>True while the node warns that it has adopted a copy of the group; otherwise null.</value>
    public bool? CopyAdopted { get; init; }

    /// <value>Why it is not as ordered, in the kernel's or program's words.</value>
    public string? Error { get; init; }

    public KeyedMessage? KeyedError { get => KeyedText.Of(Error); init => Error = KeyedText.Link(Error, value); }
}

/// <summary>A resource of a group on this node, by the word of its own kind. Addresses and tables are told apart.</summary>
public sealed record ResourceReport
{
    public required string Resource { get; init; }

    public required string Group { get; init; }

    public GroupState State { get; init; }

    /// <value>What systemd, the script, the agent or the kernel says, e.g. <c>active (running)</c>.</value>
    public string Detail { get; init; } = "";

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }

    /// <value>Since when it has been in that state.</value>
    public DateTimeOffset Since { get; init; }

    /// <value>When that was found out.</value>
    public DateTimeOffset At { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<GroupState>))]
public enum GroupState
{
    [JsonStringEnumMemberName("stopped")] Stopped,
    [JsonStringEnumMemberName("starting")] Starting,
    [JsonStringEnumMemberName("started")] Started,
    [JsonStringEnumMemberName("stopping")] Stopping,
    [JsonStringEnumMemberName("failed")] Failed,

    /// <summary>A stop failed: nobody else may start it until someone says the node is fenced or clean.</summary>
    [JsonStringEnumMemberName("blocked")] Blocked,
}

/// <summary>Why a group is where it is.</summary>
public sealed record PlacementReport
{
    public required string Group { get; init; }

    /// <value>Null: nowhere.</value>
    public string? Target { get; init; }

    /// <value>What is waited for; null when nothing is. Words: docs/placement.md.</value>
    public string? WaitingFor { get; init; }

    /// <value>The node or group that is waited for, where it is one.</value>
    public string? WaitingOn { get; init; }

    /// <value>While the group moves or waits: why, as an <see cref="OrderCause"/>. Agents before 0.3.0 give none.</value>
    public string? Cause { get; init; }

    /// <value>What would let the group run, the least first: any one of them is enough. Empty where nothing is needed, or only time.</value>
    public IReadOnlyList<RemedyReport> Remedies { get; init; } = [];

    public IReadOnlyList<CandidateReport> Candidates { get; init; } = [];

    /// <value>Null: the group fails over by itself, or the coordinator is too old to tell.</value>
    public FailoverRisk? Risk { get; init; }
}

/// <summary>One thing that a person can do so that a group runs, e.g. "online lvs-backup", "cleanup web on n2", "2 more votes".</summary>
/// <param name="Action">
/// online, cleanup, confirm-fenced, end-maintenance, restore-gateway, power-on (node); votes (count); enable; start-group (group);
/// allow-node; fix-condition, fix-host (node, group).
/// </param>
/// <param name="Node">Where.</param>
/// <param name="Group">For cleanup: this group; for start-group: the other one.</param>
/// <param name="Count">For votes: how many are missing.</param>
public sealed record RemedyReport(string Action, string? Node = null, string? Group = null, int? Count = null);

/// <param name="Verdict">chosen, possible, ruled-out.</param>
/// <param name="Reason">Word: preferred, sticky, lower-score, not-member, standby, maintenance, no-role, failed, constraint, ping-lost,
/// disabled, not-preferred, condition, host, not-ready, retry.</param>
public sealed record CandidateReport(string Node, string Verdict, int? Score, string Reason)
{
    /// <value>For the reason condition: the condition's name. For host: the resource that lacks something.</value>
    public string? Condition { get; init; }

    /// <value>What the node's conditions add to its score; null: nothing.</value>
    public int? Weight { get; init; }
}

public sealed record AddressReport
{
    public required string Address { get; init; }

    public string? Interface { get; init; }

    /// <value>The kernel has it.</value>
    public bool Set { get; init; }

    /// <value>The kernel answers for it.</value>
    public bool GateOpen { get; init; }

    public double? GateRemainingMs { get; init; }
}

/// <summary>The director's table.</summary>
public sealed record TableReport
{
    public TableKind Kind { get; init; }

    public IReadOnlyList<ServiceReport> Services { get; init; } = [];

    /// <value>What others changed, field by field: <c>192.168.2.254:80, server 192.168.2.250:80: weight is 5, wanted 1</c>.</value>
    public IReadOnlyList<string> Drift { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedDrift { get => KeyedText.Of(Drift); init => Drift = KeyedText.Link(Drift, value); }

    /// <value>Sync daemons as <c>ipvsadm -L --daemon</c> shows them.</value>
    public IReadOnlyList<string> SyncDaemons { get; init; } = [];
}

[JsonConverter(typeof(JsonStringEnumConverter<TableKind>))]
public enum TableKind
{
    /// <summary>This node is no director.</summary>
    [JsonStringEnumMemberName("none")] None,

    /// <summary>The kernel's own.</summary>
    [JsonStringEnumMemberName("kernel")] Kernel,

    /// <summary>This kernel has no ip_vs: the agent keeps the table in memory.</summary>
    [JsonStringEnumMemberName("memory")] Memory,
}

/// <summary>A row of <c>ipvsadm -Ln</c> with what is behind it.</summary>
public sealed record ServiceReport
{
    /// <value>As in the topology; null for a foreign one.</value>
    public string? Name { get; init; }

    /// <value>TCP, UDP, SCTP or FWM.</value>
    public required string Protocol { get; init; }

    /// <value>address:port, [address]:port or the mark.</value>
    public required string Local { get; init; }

    public required string Scheduler { get; init; }

    /// <value>As ipvsadm prints them after the scheduler.</value>
    public string Flags { get; init; } = "";

    public Ipvs.IpvsStatistics? Statistics { get; init; }

    /// <value>When the counters were read, by the clock of <see cref="NodeReport.At"/>: in a large table many seconds before that.</value>
    public DateTimeOffset? ReadAt { get; init; }

    /// <value>What the kernel refuses of it and why; it is tried again by and by.</value>
    public IReadOnlyList<string> Refused { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedRefused { get => KeyedText.Of(Refused); init => Refused = KeyedText.Link(Refused, value); }

    public IReadOnlyList<DestinationReport> Destinations { get; init; } = [];
}

public sealed record DestinationReport
{
    public required string Remote { get; init; }

    /// <value>Route, Masq, Tunnel or Local.</value>
    public required string Forward { get; init; }

    public uint Weight { get; init; }

    public uint ActiveConnections { get; init; }

    public uint InactiveConnections { get; init; }

    public uint PersistentConnections { get; init; }

    public Ipvs.IpvsStatistics? Statistics { get; init; }

    /// <value>It is the fallback server.</value>
    public bool Fallback { get; init; }
}

/// <summary>The newest result of one health check.</summary>
public sealed record CheckReport
{
    /// <value>The virtual service's name.</value>
    public required string Service { get; init; }

    /// <value>address:port.</value>
    public required string RealServer { get; init; }

    public CheckState State { get; init; }

    /// <value>Since when it has been in that state.</value>
    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? At { get; init; }

    public double DurationMs { get; init; }

    public int FailuresInARow { get; init; }

    /// <value>e.g. <c>http 200</c>, <c>connection refused</c>, at most 200 characters.</value>
    public string Detail { get; init; } = "";

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }

    /// <value>After a failure: what the server said last, made readable, at most 200 characters.</value>
    public string? Said { get; init; }

    /// <value>Null: it showed no certificate.</value>
    public DateTimeOffset? CertificateEnds { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<CheckState>))]
public enum CheckState
{
    [JsonStringEnumMemberName("unknown")] Unknown,
    [JsonStringEnumMemberName("up")] Up,

    /// <summary>Failing, not yet often enough to be taken out.</summary>
    [JsonStringEnumMemberName("failing")] Failing,
    [JsonStringEnumMemberName("down")] Down,
}

/// <param name="Detail">Why it would not work.</param>
public sealed record FenceReport(string Device, bool Ok, string Detail, DateTimeOffset At)
{
    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

public sealed record PingReport(string Group, bool Reachable, double? RoundTripMs);
