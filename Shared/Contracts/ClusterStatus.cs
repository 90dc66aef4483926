namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// All that is known of a cluster right now: one immutable snapshot that every page renders from.
/// Each part says from whom and when; nothing is guessed.
/// </summary>
public sealed record ClusterStatus
{
    /// <value>Rises with each change.</value>
    public required long Version { get; init; }

    /// <value>The portal's clock when this snapshot was made.</value>
    public required DateTimeOffset At { get; init; }

    /// <value>The cluster's name, newest revision and ETag.</value>
    public required ClusterInfo Cluster { get; init; }

    /// <value>The node that has collected the reports; null: the portal.</value>
    [System.Text.Json.Serialization.JsonIgnore]
    public string? SeenFrom { get; init; }

    /// <value>For the dashboard; null in a stored or transmitted snapshot.</value>
    [System.Text.Json.Serialization.JsonIgnore]
    public RecentService? Recent { get; init; }

    /// <value>The portal knows that none of the groups has ever run; false in a stored or transmitted snapshot.</value>
    [System.Text.Json.Serialization.JsonIgnore]
    public bool HasNeverRun { get; init; }

    /// <value>The cluster's overall state; null in snapshots of earlier releases.</value>
    public Verdict? Verdict { get; init; }

    /// <value>What is wrong, root causes first, at most 200; null in snapshots of earlier releases.</value>
    public IReadOnlyList<ClusterProblem>? Problems { get; init; }

    /// <value>How many more problems there are; null: none.</value>
    public int? ProblemsOmitted { get; init; }

    /// <value>Whether each VIP and virtual service that should run answers clients; null in snapshots before 0.4.0.</value>
    public IReadOnlyList<ServedStatus>? Served { get; init; }

    /// <value>The newest revision's hash; null in snapshots of the first release.</value>
    public string? RevisionHash { get; init; }

    /// <value>The revision in force while the newest is staged, even if no operation continues its rollout; otherwise null.</value>
    public long? StagedFrom { get; init; }

    /// <value>Revisions that nodes hold and the portal lacks. While there are any, the topology cannot be changed.</value>
    public IReadOnlyList<UnknownRevision> UnknownRevisions { get; init; } = [];

    /// <value>What the portal itself needs soon, including tokens that have a role in this cluster; null: nothing.</value>
    public IReadOnlyList<UpkeepItem>? Upkeep { get; init; }

    /// <value>Open alerts and the latest deliveries.</value>
    public ClusterAlerts Alerts { get; init; } = ClusterAlerts.None;

    /// <value>Whether it would survive any single failure; null: not checked yet.</value>
    public FailoverReadiness? Readiness { get; init; }

    /// <value>The newest revision's topology.</value>
    public required Topology.ClusterTopology Topology { get; init; }

    /// <value>One for each node of the topology, in its order.</value>
    public required IReadOnlyList<NodeStatus> Nodes { get; init; }

    /// <value>The connected probes that test the VIPs, by name, at most 16; null: none.</value>
    public IReadOnlyList<NodeStatus>? Probes { get; init; }

    /// <value>Nodes that were taken out of the topology, and whose agents may not know it yet: they could still count themselves in.</value>
    public IReadOnlyList<string> Leaving { get; init; } = [];

    /// <value>The newest events, newest first, at most 200.</value>
    public IReadOnlyList<ClusterEvent> RecentEvents { get; init; } = [];

    /// <value>The newest failovers, newest first, at most 20; the first may still be under way.</value>
    public IReadOnlyList<FailoverStory> Failovers { get; init; } = [];

    /// <value>What is under way, and what ended lately; newest first, at most 20.</value>
    public IReadOnlyList<ClusterOperation> Operations { get; init; } = [];

    /// <value>The demonstration's controls are offered.</value>
    public bool Demonstration { get; init; }

    /// <value>Why the portal itself is not whole (e.g. <c>database-away</c>); null when it is.</value>
    public string? PortalTrouble { get; init; }
}

/// <param name="Id">Tells the cluster from an earlier one of the same name.</param>
/// <param name="Name">The name that routes use for the cluster.</param>
/// <param name="Revision">The newest revision's number.</param>
/// <param name="ETag">The topology's version, for If-Match.</param>
/// <param name="CreatedAt">When the cluster was added to the portal.</param>
public sealed record ClusterInfo(Guid Id, string Name, long Revision, string ETag, DateTimeOffset CreatedAt);

/// <summary>A node of the topology and what its agent last said.</summary>
public sealed record NodeStatus
{
    /// <value>The node's name.</value>
    public required string Name { get; init; }

    /// <value>An agent is enrolled for it.</value>
    public bool Enrolled { get; init; }

    /// <value>The portal can deliver commands and revisions to its agent. A node may serve without that.</value>
    public bool Connected { get; init; }

    /// <value>The portal's clock when the report arrived, or when the agent last confirmed its state; null: never.</value>
    public DateTimeOffset? ReportedAt { get; init; }

    /// <value>When the report's counters and measurements arrived; null: at <see cref="ReportedAt"/>.</value>
    public DateTimeOffset? CountersAt { get; init; }

    /// <value>The version of its agent, if the portal has refused that as too old; otherwise null.</value>
    public string? RefusedVersion { get; init; }

    /// <value>Its last report, which may be old; null: none.</value>
    public NodeReport? Report { get; init; }
}

/// <summary>A row of the overview.</summary>
/// <param name="Cluster">The cluster's name, newest revision and ETag.</param>
/// <param name="Verdict">The cluster's overall state.</param>
/// <param name="NodesTotal">How many nodes the topology has.</param>
/// <param name="NodesUp">How many of them are members of the running cluster.</param>
/// <param name="AgentsConnected">How many agents are connected to the portal.</param>
/// <param name="AgentsOnRevision">How many agents report the newest revision.</param>
/// <param name="Addresses">Each VIP that should be up, and the node that holds it.</param>
/// <param name="NewestReport">When a node last reported; null: never.</param>
/// <param name="LastFailover">The latest move of a group; null: none is known.</param>
public sealed record ClusterSummary(
    ClusterInfo Cluster,
    Verdict Verdict,
    int NodesTotal,
    int NodesUp,
    int AgentsConnected,
    int AgentsOnRevision,
    IReadOnlyList<AddressOwner> Addresses,
    DateTimeOffset? NewestReport,
    FailoverStory? LastFailover)
{
    /// <value>The other VIPs: those that are stopped or unmanaged. Null: there are none.</value>
    public IReadOnlyList<AddressOwner>? IdleAddresses { get; init; }

    /// <value>The alerts whose problems last.</value>
    public IReadOnlyList<ClusterAlert> OpenAlerts { get; init; } = [];

    /// <value>The first ten problems of its status.</value>
    public IReadOnlyList<ClusterProblem> Problems { get; init; } = [];

    /// <value>Whether it would survive any single failure. Null: not checked yet.</value>
    public FailoverReadiness? Readiness { get; init; }
}

/// <param name="Address">The VIP.</param>
/// <param name="Node">The node that holds it; null: none is known.</param>
public sealed record AddressOwner(string Address, string? Node);

/// <summary>How things stand, as a word the dashboard has a sentence for, with its particulars.</summary>
/// <param name="Grade">How well the cluster is: good, warn, bad or unknown.</param>
/// <param name="Word">One of <see cref="VerdictWord"/>.</param>
/// <param name="Data">Details by name, which depend on the word.</param>
public sealed record Verdict(string Grade, string Word, IReadOnlyDictionary<string, string> Data)
{
    /// <value>Only in the response to GET status: the dashboard's headline in English. Its wording may change.</value>
    [System.Text.Json.Serialization.JsonIgnore(Condition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull)]
    public string? Summary { get; init; }
}
