namespace ClusterPortal.Shared.Contracts;

/// <summary>One move of a group from a node to another, told from the events of all nodes. Times in milliseconds after <see cref="StartedAt"/>.</summary>
public sealed record FailoverStory
{
    /// <value>The id of the event that began it.</value>
    public required long Id { get; init; }

    public required string Group { get; init; }

    public IReadOnlyList<string> Addresses { get; init; } = [];

    public string? From { get; init; }

    public string? To { get; init; }

    /// <value>An <see cref="OrderCause"/>, or lease-lost, quorum-lost, restart or shutdown.</value>
    public required string Cause { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public bool Finished { get; init; }

    /// <value>The gap that a probe measured: 0 if it lost nothing, null if none watched.</value>
    public double? ClientGapMs { get; init; }

    /// <value>The measured gap, or without one an estimate from the nodes' events; null: unknown, or the move has not ended.</value>
    public double? DowntimeMs { get; init; }

    public IReadOnlyList<FailoverPhase> Phases { get; init; } = [];

    public IReadOnlyList<FailoverLane> Lanes { get; init; } = [];

    /// <value>The plan's reasons when the group was placed.</value>
    public IReadOnlyList<CandidateReport> Candidates { get; init; } = [];
}

/// <param name="Phase">detect, agree, wait, stop, take-over, announce, first-answer.</param>
/// <param name="Event">The event that ended the phase; its sentence tells what happened.</param>
/// <param name="SaidBy">Nodes that said it.</param>
public sealed record FailoverPhase(string Phase, ClusterEvent Event, IReadOnlyList<string> SaidBy, double AtMs, double TookMs);

/// <summary>A band of the time line: one for each node, the heartbeats, the coordinator, each address, the clients.</summary>
/// <param name="Kind">node, heartbeats, coordinator, address, clients.</param>
/// <param name="Name">The node, the address; empty for the others.</param>
public sealed record FailoverLane(string Kind, string Name, IReadOnlyList<FailoverSpan> Spans);

/// <param name="State">
/// node: up, silent; heartbeats: missed (a point); coordinator: held, no-quorum; address: held, may-hold (silent, and not proven to
/// have stopped); clients: gap.
/// </param>
/// <param name="Label">What is written on it: a node's name, a view, a gap.</param>
/// <param name="ToMs">Null: still going on.</param>
public sealed record FailoverSpan(string State, string Label, double FromMs, double? ToMs);
