namespace ClusterPortal.Shared.Contracts;

/// <summary>One move of a group from a node to another, told from the events of all nodes. Times in milliseconds after <see cref="StartedAt"/>.</summary>
public sealed record FailoverStory
{
    /// <value>The id of the event that began it.</value>
    public required long Id { get; init; }

    /// <value>The group that moved.</value>
    public required string Group { get; init; }

    /// <value>The group's VIPs.</value>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <value>The node that ran it before; null: none is known.</value>
    public string? From { get; init; }

    /// <value>The node that takes it over; null: none yet.</value>
    public string? To { get; init; }

    /// <value>
    /// Why it moved: <see cref="OrderCause"/>, lease-lost, quorum-lost, node-stood-still, restart, shutdown, or watched for other software.
    /// </value>
    public required string Cause { get; init; }

    /// <value>With the cause condition: the one that had failed on the former owner. Null: none is known.</value>
    public string? Condition { get; init; }

    /// <value>
    /// What that condition reported, such as "connection refused". With the cause group-failed or watched: the former owner's fault.
    /// </value>
    public string? ConditionError { get; init; }

    /// <value>When the first event of the failover happened.</value>
    public required DateTimeOffset StartedAt { get; init; }

    /// <value>The failover is over.</value>
    public bool Finished { get; init; }

    /// <value>The gap that a probe measured: 0 if it lost nothing, null if none watched.</value>
    public double? ClientGapMs { get; init; }

    /// <value>The high end of the downtime, or without one its low end; null: unknown, or the move has not ended.</value>
    public double? DowntimeMs { get; init; }

    /// <value>at-most if downtimeMs is the high end of a range, and at-least if there is no high end; otherwise null.</value>
    public string? DowntimeBound { get; init; }

    /// <value>Clients lost at least this; null if the downtime is unknown, or was recorded before 0.7.0.</value>
    public long? DowntimeLowMs { get; init; }

    /// <value>Clients lost at most this; null also if nothing bounds the downtime.</value>
    public long? DowntimeHighMs { get; init; }

    /// <value>The steps so far, in order.</value>
    public IReadOnlyList<FailoverPhase> Phases { get; init; } = [];

    /// <value>The bands of its timeline.</value>
    public IReadOnlyList<FailoverLane> Lanes { get; init; } = [];

    /// <value>The plan's reasons when the group was placed.</value>
    public IReadOnlyList<CandidateReport> Candidates { get; init; } = [];

    /// <summary>The failure of a condition on the former owner, if that is the cause.</summary>
    /// <param name="earlier">The events before the group started again, oldest first.</param>
    public ClusterEvent? ConditionFailureAmong(IEnumerable<ClusterEvent> earlier) => Cause != OrderCause.Condition ? null
        : earlier.LastOrDefault(e => e.Kind == EventKind.ConditionFailed && e.Node == From
            && e.Data.GetValueOrDefault("group", "").Split(',', StringSplitOptions.TrimEntries).Contains(Group, StringComparer.Ordinal));

    /// <param name="failure">From <see cref="ConditionFailureAmong"/>.</param>
    public FailoverStory WithCondition(ClusterEvent? failure) =>
        this with { Condition = failure?.Data.GetValueOrDefault("condition"), ConditionError = failure?.Data.GetValueOrDefault("detail") };
}

/// <param name="Phase">The step of the failover: detect, agree, wait, stop, take-over, announce, first-answer.</param>
/// <param name="Event">The event that ended the phase; its sentence tells what happened.</param>
/// <param name="SaidBy">Nodes that said it.</param>
/// <param name="AtMs">When the phase ended, counted from the start of the failover.</param>
/// <param name="TookMs">How long the phase lasted.</param>
public sealed record FailoverPhase(string Phase, ClusterEvent Event, IReadOnlyList<string> SaidBy, double AtMs, double TookMs);

/// <summary>A band of the time line: one for each node, the heartbeats, the coordinator, each address, the clients.</summary>
/// <param name="Kind">What the band shows: node, heartbeats, coordinator, address, clients.</param>
/// <param name="Name">The node, the address; empty for the others.</param>
/// <param name="Spans">What the band shows over time.</param>
public sealed record FailoverLane(string Kind, string Name, IReadOnlyList<FailoverSpan> Spans);

/// <param name="State">
/// node: up, silent; heartbeats: missed (a point); coordinator: held, no-quorum; address: held, may-hold (silent, and not proven to
/// have stopped); clients: gap.
/// </param>
/// <param name="Label">What is written on it: a node's name, a view, a gap.</param>
/// <param name="FromMs">When it began, counted from the start of the failover.</param>
/// <param name="ToMs">When it ended. Null: still going on.</param>
public sealed record FailoverSpan(string State, string Label, double FromMs, double? ToMs);
