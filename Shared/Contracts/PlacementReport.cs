namespace ClusterPortal.Shared.Contracts;

/// <summary>Why a group is where it is.</summary>
public sealed record PlacementReport
{
    /// <value>The group's name.</value>
    public required string Group { get; init; }

    /// <value>The node that should run it. Null: nowhere.</value>
    public string? Target { get; init; }

    /// <value>The target of a move that is in force, even while that node is ruled out.</value>
    public string? PinnedTo { get; init; }

    /// <value>What is waited for; null when nothing is. Words: docs/placement.md.</value>
    public string? WaitingFor { get; init; }

    /// <value>The node or group that is waited for, where it is one. For no-candidate: a lost node that has the data.</value>
    public string? WaitingOn { get; init; }

    /// <value>For a wait until a lease expires: the time left, rounded up to seconds.</value>
    public long? WaitRemainingMs { get; init; }

    /// <value>Why the group moves or waits: <see cref="OrderCause"/>.</value>
    public string? Cause { get; init; }

    /// <value>What would let the group run, the least first: any one is enough. Empty where nothing is needed, or only time.</value>
    public IReadOnlyList<RemedyReport> Remedies { get; init; } = [];

    /// <value>Each node, and why it was or was not chosen.</value>
    public IReadOnlyList<CandidateReport> Candidates { get; init; } = [];

    /// <value>Why it would not fail over. Null: the group fails over by itself, or the coordinator is too old to tell.</value>
    public FailoverRisk? Risk { get; init; }
}

/// <summary>One thing that a person can do so that a group runs, e.g. "online lvs-backup", "cleanup web on n2", "2 more votes".</summary>
/// <param name="Action">
/// online, cleanup, confirm-fenced, end-maintenance, restore-gateway, power-on (node); votes (count); enable; start-group (group);
/// allow-node, enroll; fix-condition, fix-host, drbd-accept-copy (node, group).
/// </param>
/// <param name="Node">The node to act on.</param>
/// <param name="Group">For cleanup: this group; for start-group: the other one; for restore-gateway: the ping group.</param>
/// <param name="Count">For votes: how many are missing.</param>
public sealed record RemedyReport(string Action, string? Node = null, string? Group = null, int? Count = null);

/// <param name="Node">The node that was considered for the group.</param>
/// <param name="Verdict">What placement decided about the node: chosen, possible or ruled-out.</param>
/// <param name="Score">The node's score for the group. A higher one is preferred.</param>
/// <param name="Reason">For a node that is ruled out: <see cref="ExclusionReason"/>. Otherwise preferred, sticky, lower-score,
/// not-ready, retry, move, failback, maintenance, unmanaged or clone.</param>
public sealed record CandidateReport(string Node, string Verdict, int? Score, string Reason)
{
    /// <value>For the reason condition: the condition's name. For host: the resource that lacks something.</value>
    public string? Condition { get; init; }

    /// <value>What the node's conditions add to its score; null: nothing.</value>
    public int? Weight { get; init; }
}
